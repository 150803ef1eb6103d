package dev.coordinator.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.system.harness.CpuQuota;
import dev.coordinator.time.Time;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Benchmark of many instances that connect to small nodes within a short time. The contenders take turns, each time with
 * new nodes. It fails if this release loses a lease, drops a connected instance, or leaves an instance without service.
 *
 * <p>Run it with {@code -Plong -Drun=storm}
 */
@Tag("storm")
final class ConnectionStormFigures {

    private static final int RUNS = Integer.getInteger("storm.runs", 3);

    /** Time after the first election in which the nodes finish their start without a quota. */
    private static final Duration END_OF_START = Duration.ofSeconds(10);

    @TempDir
    private static Path folder;

    @ParameterizedTest
    @MethodSource("dev.coordinator.cli.bench.StormCase#chosen")
    void instancesConnect(StormCase storm) throws Exception {
        Map<Contender, List<StormResult>> results = new EnumMap<>(Contender.class);
        storm.contenders().forEach(contender -> results.put(contender, new ArrayList<>()));
        try (CpuQuota quota = new CpuQuota(storm.cpuPercent)) {
            System.out.println("STORM " + storm + ", " + quota);
            warmUp(storm);
            for (int run = 0; run < RUNS; run++) {
                for (Map.Entry<Contender, List<StormResult>> entry : results.entrySet()) {
                    entry.getValue().add(measure(storm, entry.getKey(), quota));
                }
                keepOnlyTheBestEtcd(results);
            }
        }
        results.forEach((contender, runs) -> System.out.printf(
                "STORM median of %d, %s %s: %s%n", runs.size(), storm, contender, StormResult.describe(storm, runs)));

        assertThat(results.getOrDefault(Contender.PRESENT, List.of())).allSatisfy(result -> {
            assertThat(result.joined()).as("joined").isEqualTo(storm.arriving);
            assertThat(result.dropped()).as("dropped").isZero();
            assertThat(result.lostLeases()).as("lost leases").isZero();
            assertThat(result.unexpected()).isEmpty();
        });
    }

    /** One contender is enough, because TLS and gRPC are nearly all of the load's work. */
    private static void warmUp(StormCase storm) throws Exception {
        Contender first = storm.contenders().get(0);
        try (ContenderNodes nodes = first.start(folder)) {
            new StormRun(storm, first, nodes).warmUp();
        }
    }

    private static StormResult measure(StormCase storm, Contender contender, CpuQuota quota) throws Exception {
        try (ContenderNodes nodes = contender.start(folder)) {
            Time.system().sleep(END_OF_START);
            quota.limit(nodes.processes());
            StormResult result = new StormRun(storm, contender, nodes).measure();
            System.out.printf("STORM %s %s: %s%n", storm, contender, StormResult.describe(storm, List.of(result)));
            return result;
        }
    }

    /** The first run decides, because each variant may need the whole time limit. */
    private static void keepOnlyTheBestEtcd(Map<Contender, List<StormResult>> results) {
        List<Contender> worse = results.entrySet().stream()
                .filter(entry -> entry.getKey().isEtcd())
                .sorted(Comparator.comparing(entry -> entry.getValue().get(0), StormResult.BEST_FIRST))
                .skip(1)
                .map(Map.Entry::getKey)
                .toList();
        worse.forEach(results::remove);
    }
}
