package dev.coordinator.lease;

import java.util.List;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/**
 * Benchmark of the log entry that ends the leases of lost primaries: it brings the check-ins of both standbys, due at
 * the deadline.
 */
@State(Scope.Thread)
public class FailoverStepBenchmark {

    private static final int LOST = 100;
    private static final long DEADLINE = PoolSettings.DEFAULT.leaseTtlMillis();

    @Param({"1000", "100000"})
    private int instances;

    private StateSnapshot before;
    private List<Command> standbys;
    private LeaseStateMachine machine;

    @Setup
    public void start() {
        BenchmarkInstances benchmarkInstances = new BenchmarkInstances(instances);
        benchmarkInstances.apply(DEADLINE - 1, present(benchmarkInstances.renewals(2)));
        before = benchmarkInstances.snapshot();
        standbys = present(benchmarkInstances.renewals(3)).subList(0, LOST * (BenchmarkInstances.INSTANCES_A_POOL - 1));
        restore();
        BenchmarkInstances.requirePrimaries(LOST, primaryIsReplaced());
    }

    /** Renewals of all instances except the primaries of the first pools. */
    private static List<Command> present(List<Command> renewals) {
        return IntStream.range(0, renewals.size())
                .filter(i ->
                        i % BenchmarkInstances.INSTANCES_A_POOL > 0 || i >= LOST * BenchmarkInstances.INSTANCES_A_POOL)
                .mapToObj(renewals::get)
                .toList();
    }

    /** Removes what a run leaves behind, outside of the measured time. */
    @Setup(Level.Invocation)
    public void restore() {
        machine = LeaseStateMachine.from(before);
        System.gc();
    }

    @Benchmark
    @OperationsPerInvocation(LOST)
    public List<CommandResult> primaryIsReplaced() {
        return BenchmarkInstances.apply(machine, DEADLINE, standbys);
    }
}
