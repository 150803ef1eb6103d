package dev.coordinator.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.cli.bench.AwaitedWrites.Latencies;
import dev.coordinator.cli.bench.SiteTally.SiteTotals;
import dev.coordinator.time.Time;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Benchmark of a site beside etcd, with instances that have a connection each. Both clusters run at the same time, so
 * that a change in the machine's speed affects both, and grow from size to size. It fails if a response is no renewal, a
 * lease is lost, or instances stay without service.
 *
 * <p>{@code docs/reference/figures.md} says how it is run: {@code -Plong -Drun=site}
 */
@Tag("site")
final class SiteFigures {

    private static final int RUNS = Integer.getInteger("site.runs", 3);
    private static final List<Integer> SIZES = Stream.of(
                    System.getProperty("site.instances", "0,300,3000,9000").split(","))
            .map(Integer::valueOf)
            .sorted()
            .toList();

    private static final Duration IDLE_WARM_UP = Duration.ofSeconds(60);
    private static final int SIZE_FOR_AWAITED_WRITES = 3_000;

    @TempDir
    Path folder;

    private final ComparisonTable table = new ComparisonTable("SITE", "etcd");

    @Test
    void steadyLoadAndTheDeathOfAFollower() throws Exception {
        for (int run = 0; run < RUNS; run++) {
            try (ComparedClusters clusters = new ComparedClusters(folder);
                    GrowingSite own = GrowingSite.of(clusters.own());
                    GrowingSite etcd = etcdSite(clusters)) {
                for (int instances : SIZES) {
                    if (instances == 0) {
                        Time.system().sleep(IDLE_WARM_UP);
                    } else {
                        GrowingSite.growAndWarmUp(instances, etcd, own);
                    }
                    measureSteadyLoad(instances, etcd, own);
                    if (instances == SIZE_FOR_AWAITED_WRITES) {
                        measureAwaitedWrites(clusters);
                    }
                }
                measureRecovery(clusters, etcd, own);
            }
        }
        table.printMedians();
    }

    private static GrowingSite etcdSite(ComparedClusters clusters) {
        SiteConnections connections =
                ComparedClusters.siteConnections(clusters.etcd().addresses(), clusters.credentials());
        return new GrowingSite(
                clusters.etcd().processes(),
                (instance, node, loop, listener) ->
                        new EtcdSiteClient(connections.channel(instance, node, loop), loop, listener));
    }

    private void measureSteadyLoad(int instances, GrowingSite etcd, GrowingSite own) throws Exception {
        System.out.printf(
                "SITE %d instances, failed check-ins while they started: etcd %s, Coordinator %s%n",
                instances, etcd.endPhase().failures(), own.endPhase().failures());
        GrowingSite.compareFootprints(table, instances, etcd, own);
        if (instances > 0) {
            table.add(
                    instances + " instances, p99 of a renewal on time in ms",
                    millis(renewals(etcd, instances), 99),
                    millis(renewals(own, instances), 99));
        }
        assertThat(own.sum(SiteTotals::primaries)).isGreaterThanOrEqualTo(instances / Site.INSTANCES_PER_POOL);
    }

    private static LatencyRecorder renewals(GrowingSite site, int instances) {
        LatencyRecorder steady = site.endPhase();
        site.assertServed();
        assertThat(steady.failures()).isEmpty();
        assertThat(steady.responses() * 30.0 / GrowingSite.MEASURED.toSeconds() / instances)
                .as("renewals per interval")
                .isBetween(0.8, 1.2);
        return steady;
    }

    private void measureAwaitedWrites(ComparedClusters clusters) throws InterruptedException {
        try (AwaitedWrites writes = new AwaitedWrites(clusters)) {
            Latencies latencies = writes.measure();
            Map<String, LatencyRecorder> own = new TreeMap<>(Map.of(
                    "grant", latencies.grants(),
                    "checkpoint write", latencies.checkpointWrites(),
                    "handover", latencies.handovers()));
            for (int percentile : List.of(50, 99)) {
                own.forEach((name, recorder) -> table.add(
                        "p" + percentile + " of a " + name + " beside a Put in ms",
                        millis(latencies.puts(), percentile),
                        millis(recorder, percentile)));
            }
        }
    }

    private void measureRecovery(ComparedClusters clusters, GrowingSite etcd, GrowingSite own) {
        int instances = SIZES.get(SIZES.size() - 1);
        if (instances == 0) {
            return;
        }
        Duration ownRecovery = own.recoveryFromTheDeathOf((clusters.own().awaitLeader() + 1) % 3);
        Duration etcdRecovery = etcd.recoveryFromTheDeathOf(
                clusters.etcd().addresses().indexOf(clusters.etcd().followers().get(0)));
        table.add(
                instances + " instances, s until those of a killed follower are served",
                etcdRecovery.toMillis() / 1e3,
                ownRecovery.toMillis() / 1e3);
        own.assertServed();
        etcd.assertServed();
    }

    private static double millis(LatencyRecorder latencies, int percentile) {
        return latencies.percentile(percentile) / 1e6;
    }
}
