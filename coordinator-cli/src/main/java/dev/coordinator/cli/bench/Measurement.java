package dev.coordinator.cli.bench;

import com.google.common.collect.Comparators;
import dev.coordinator.cli.bench.BenchReport.NodeUsage;
import java.time.Duration;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** Measurement of a load: its latencies, and the resources that the nodes and coordctl use for it. */
record Measurement(BenchEnvironment environment) {

    /**
     * Runs the load and returns the report.
     *
     * @param timeout maximum time that counts; after that, only the last responses are awaited
     */
    BenchReport measure(String what, String noun, Duration timeout, Supplier<LatencyRecorder> work) {
        List<NodeUsage> before = NodeUsage.read(environment.cluster());
        Duration ownBefore = ownCpu();
        long begin = environment.time().nanoTime();
        LatencyRecorder latencies = work.get();
        Duration passed = environment.time().since(begin);
        Duration own = ownCpu().minus(ownBefore);
        List<NodeUsage> uses = NodeUsage.between(before, NodeUsage.read(environment.cluster()));
        return new BenchReport(what, noun, Comparators.min(passed, timeout), latencies, uses, own, List.of());
    }

    /** Progress of a phase with a duration: the elapsed part, and the responses per second. */
    LongConsumer rateProgress(Duration length, String label) {
        long begin = environment.time().nanoTime();
        return responses -> {
            double passed = environment.time().nanoTime() - begin;
            environment.progress().update(passed / length.toNanos(), (long) (responses / (passed / 1e9)) + " " + label);
        };
    }

    /** Progress of a phase with a known number of responses. */
    LongConsumer countProgress(long all, String label) {
        return done -> environment.progress().update((double) done / all, done + " of " + all + " " + label);
    }

    private static Duration ownCpu() {
        return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    }
}
