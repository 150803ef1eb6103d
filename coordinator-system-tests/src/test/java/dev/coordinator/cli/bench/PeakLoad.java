package dev.coordinator.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.cli.bench.BenchReport.LatencyFormat;
import dev.coordinator.cli.bench.LoadGenerator.LoadPhase;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Load of instances that send requests as fast as a server responds. */
final class PeakLoad {

    private static final Duration WARM_UP = Duration.ofSeconds(Integer.getInteger("peers.warm-up", 5));
    private static final Duration MEASURED = Duration.ofSeconds(Integer.getInteger("peers.measured", 5));
    private static final int POOLS = 1_000;
    static final int INSTANCES = 3 * POOLS;
    private static final int CONNECTIONS = 4;

    private int measurements;

    /** Prints and returns the responses per second. */
    double measure(String server, int inFlight, LoadGenerator.ClientFactory clientFactory) {
        return measure(server, inFlight, clientFactory, simulatedInstance -> true);
    }

    /**
     * Each measurement has its own pools. In those of an earlier one, its instances would be new runs that must prove
     * themselves.
     *
     * @param accepted what must hold for each instance at the end, so that renewals were measured and nothing else
     */
    double measure(
            String server,
            int inFlight,
            LoadGenerator.ClientFactory clientFactory,
            Predicate<SimulatedInstance> accepted) {
        List<SimulatedInstance> simulatedInstances = newInstances();
        try (LoadGenerator loadGenerator = warmUp(simulatedInstances, inFlight, clientFactory)) {
            LatencyRecorder latencyRecorder = run(loadGenerator, MEASURED, inFlight);
            assertThat(simulatedInstances).allMatch(accepted);
            double perSecond = latencyRecorder.responses() / (double) MEASURED.toSeconds();
            System.out.printf(
                    Locale.ROOT,
                    "PEERS %-11s %4d in flight: %7.0f/s, p50 %s, p99 %s%n",
                    server,
                    inFlight,
                    perSecond,
                    LatencyFormat.of(latencyRecorder.percentile(50)),
                    LatencyFormat.of(latencyRecorder.percentile(99)));
            return perSecond;
        }
    }

    private List<SimulatedInstance> newInstances() {
        String prefix = "pool-" + ++measurements + "-";
        return IntStream.rangeClosed(1, INSTANCES)
                .mapToObj(number ->
                        new SimulatedInstance(prefix + number % POOLS, Integer.toString(number), System.nanoTime()))
                .toList();
    }

    private static LoadGenerator warmUp(
            List<SimulatedInstance> instances, int inFlight, LoadGenerator.ClientFactory clientFactory) {
        LoadGenerator generator =
                new LoadGenerator(Time.system(), Math.min(CONNECTIONS, inFlight), instances, clientFactory);
        generator.runPhase(LoadPhase.once(Time.system(), inFlight, BenchNodes.PATIENCE), answers -> {});
        generator.runPhase(LoadPhase.lasting(Time.system(), WARM_UP, inFlight, Duration.ZERO), answers -> {});
        return generator;
    }

    private static LatencyRecorder run(LoadGenerator generator, Duration duration, int inFlight) {
        LatencyRecorder latencies =
                generator.runPhase(LoadPhase.lasting(Time.system(), duration, inFlight, Duration.ZERO), answers -> {});
        assertThat(latencies.failures()).isEmpty();
        return latencies;
    }
}
