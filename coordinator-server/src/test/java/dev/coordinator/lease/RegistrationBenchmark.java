package dev.coordinator.lease;

import java.util.List;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/** Benchmark of the first check-ins of new instances in new pools. */
@State(Scope.Thread)
public class RegistrationBenchmark {

    private static final int NEWCOMERS = 300;

    @Param({"1000", "100000"})
    private int instances;

    private StateSnapshot before;
    private List<Command> newcomers;
    private LeaseStateMachine machine;

    @Setup
    public void start() {
        before = new BenchmarkInstances(instances).snapshot();
        int firstOfAPool =
                instances + BenchmarkInstances.INSTANCES_A_POOL - instances % BenchmarkInstances.INSTANCES_A_POOL;
        newcomers = BenchmarkInstances.checkIns(firstOfAPool, NEWCOMERS);
        restore();
        BenchmarkInstances.requirePrimaries(NEWCOMERS / BenchmarkInstances.INSTANCES_A_POOL, newInstanceIsRegistered());
    }

    /** Removes what a run leaves behind, outside of the measured time. */
    @Setup(Level.Invocation)
    public void restore() {
        machine = LeaseStateMachine.from(before);
        System.gc();
    }

    @Benchmark
    @OperationsPerInvocation(NEWCOMERS)
    public List<CommandResult> newInstanceIsRegistered() {
        return BenchmarkInstances.apply(machine, 1, newcomers);
    }
}
