package dev.coordinator.lease;

import java.util.ArrayList;
import java.util.List;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** Benchmark of renewals: each instance renews once per interval. */
@State(Scope.Thread)
public class RenewalBenchmark {

    private static final int RENEWALS_AN_ENTRY = 100;

    /**
     * Distance between two instances that renew in turn, so that they aren't neighbours in memory; prime, so that all
     * renew.
     */
    private static final int STRIDE = 7_919;

    @Param({"1000", "100000"})
    private int instances;

    private BenchmarkInstances benchmarkInstances;
    private long renewals;

    @Setup
    public void start() {
        benchmarkInstances = new BenchmarkInstances(instances);
    }

    @Benchmark
    @OperationsPerInvocation(RENEWALS_AN_ENTRY)
    public List<CommandResult> renewalIsApplied() {
        return renew(RENEWALS_AN_ENTRY);
    }

    private List<CommandResult> renew(int count) {
        List<Command> commands = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            commands.add(benchmarkInstances.renewal((int) (renewals * STRIDE % instances), 2 + renewals / instances));
            renewals++;
        }
        return benchmarkInstances.apply(renewals * PoolSettings.DEFAULT.checkInIntervalMillis() / instances, commands);
    }

    @TearDown
    public void allPoolsKeptTheirPrimary() {
        BenchmarkInstances.requirePrimaries((instances + 2) / BenchmarkInstances.INSTANCES_A_POOL, renew(instances));
    }
}
