package dev.coordinator.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.cli.bench.AwaitedWrites.Latencies;
import dev.coordinator.cli.bench.GrowingSite.InstanceCounts;
import dev.coordinator.cli.bench.GrowingSite.PhaseCheckIns;
import dev.coordinator.system.harness.CpuQuota;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Benchmark of a site beside etcd and an earlier release, with instances that have a connection each. All clusters run at
 * the same time, so that a change in the machine's speed affects all, and grow from size to size. It fails if a response
 * is no renewal, a lease is lost, or instances stay without service.
 *
 * <p>Run it with {@code -Plong -Drun=site}
 */
@Tag("site")
final class SiteFigures {

    private static final int RUNS = Integer.getInteger("site.runs", 3);
    private static final List<Contender> CONTENDERS = Contender.chosenBy("site.contenders", Contender.ETCD);
    private static final List<Integer> SIZES = Stream.of(
                    System.getProperty("site.instances", "0,150,3000,7500").split(","))
            .map(Integer::valueOf)
            .sorted()
            .toList();

    /** After all instances are served. Some work begins only when the first leases are older than their TTL, which is 120 s. */
    private static final Duration WARM_UP = Duration.ofSeconds(Integer.getInteger("site.warm-up", 95));

    private static final Duration IDLE_WARM_UP = Duration.ofSeconds(60);
    private static final Duration MEASURED = Duration.ofSeconds(Integer.getInteger("site.measured", 30));

    /** On a slow machine, a site needs much longer than its ramp. */
    private static final Duration LONGEST_GROWTH = Duration.ofMinutes(6);

    private static final int SIZE_FOR_AWAITED_WRITES = 3_000;

    @TempDir
    Path folder;

    private final Map<Contender, LoadedCluster> clusters = new EnumMap<>(Contender.class);
    private final Map<Contender, ComparisonTable> tables = new EnumMap<>(Contender.class);

    /** A failed check is reported at the end, so that it doesn't cost the figures of a long run. */
    private final SoftAssertions checks = new SoftAssertions();

    private record LoadedCluster(Contender contender, ContenderNodes nodes, SiteProcess load) {}

    private interface ClusterFigure {
        double of(LoadedCluster cluster) throws IOException;
    }

    @Test
    void steadyLoadAndTheDeathOfAFollower() throws Exception {
        assertThat(CONTENDERS)
                .as("-Dsite.contenders")
                .contains(Contender.PRESENT)
                .hasSizeGreaterThan(1);
        for (int run = 0; run < RUNS; run++) {
            try (CpuQuota quota = new CpuQuota(CpuQuota.HALF_A_CORE)) {
                System.out.println("SITE " + quota);
                try {
                    startClusters(quota);
                    measureAllSizes();
                } finally {
                    stopClusters();
                }
            }
        }
        tables.values().forEach(ComparisonTable::printMedians);
        checks.assertAll();
    }

    private void startClusters(CpuQuota quota) throws IOException, InterruptedException {
        for (Contender contender : CONTENDERS) {
            ContenderNodes nodes = contender.start(folder);
            clusters.put(contender, new LoadedCluster(contender, nodes, new SiteProcess(contender, nodes)));
            quota.limit(nodes.processes());
        }
    }

    private void stopClusters() {
        for (LoadedCluster cluster : clusters.values()) {
            cluster.load().close();
            cluster.nodes().close();
        }
        clusters.clear();
    }

    private void measureAllSizes() throws IOException, InterruptedException {
        for (int instances : SIZES) {
            growAndWarmUp(instances);
            measureSteadyLoad(instances);
            if (instances == SIZE_FOR_AWAITED_WRITES && clusters.containsKey(Contender.ETCD)) {
                measureAwaitedWrites();
            }
        }
        int largest = SIZES.get(SIZES.size() - 1);
        if (largest > 0) {
            compare(largest + " instances, s until those of a killed follower are served", this::recoverySeconds);
        }
    }

    private void growAndWarmUp(int instances) throws IOException, InterruptedException {
        // One after the other: the handshakes of all would overload a slow machine.
        for (LoadedCluster cluster : List.copyOf(clusters.values()).reversed()) {
            cluster.load().growTo(instances);
            await("all " + instances + " instances of " + cluster.contender())
                    .atMost(LONGEST_GROWTH)
                    .until(() -> cluster.load().count().served() == instances);
        }
        Time.system().sleep(instances == 0 ? IDLE_WARM_UP : WARM_UP);
        for (LoadedCluster cluster : clusters.values()) {
            System.out.printf(
                    "SITE %d instances, failed check-ins while they started: %s %s%n",
                    instances, cluster.contender(), cluster.load().endPhase().failures());
        }
    }

    private void measureSteadyLoad(int instances) throws IOException, InterruptedException {
        Map<Contender, Duration> cpuBefore = new EnumMap<>(Contender.class);
        clusters.forEach(
                (contender, cluster) -> cpuBefore.put(contender, cluster.nodes().cpuTime()));
        Time.system().sleep(MEASURED);
        compare(instances + " instances, CPU in % of a core", cluster -> {
            Duration before = Objects.requireNonNull(cpuBefore.get(cluster.contender()));
            return 100.0 * cluster.nodes().cpuTime().minus(before).toMillis() / MEASURED.toMillis();
        });
        compare(
                instances + " instances, MiB per node",
                cluster -> cluster.nodes().residentMibPerNode());
        if (instances > 0) {
            compare(
                    instances + " instances, p99 of a renewal on time in ms",
                    cluster -> renewals(cluster, instances).p99Millis());
        }
        checks.assertThat(clusterOf(Contender.PRESENT).load().count().primaries())
                .as("primaries")
                .isGreaterThanOrEqualTo(instances / Site.INSTANCES_PER_POOL);
    }

    private PhaseCheckIns renewals(LoadedCluster cluster, int instances) throws IOException {
        PhaseCheckIns steady = cluster.load().endPhase();
        checkServed(cluster);
        checks.assertThat(steady.failures())
                .as("failures of %s", cluster.contender())
                .isEmpty();
        checks.assertThat(steady.responses() * 30.0 / MEASURED.toSeconds() / instances)
                .as("renewals of %s per interval", cluster.contender())
                .isBetween(0.8, 1.2);
        return steady;
    }

    private void measureAwaitedWrites() throws IOException, InterruptedException {
        try (AwaitedWrites writes = new AwaitedWrites(
                clusterOf(Contender.PRESENT).nodes(), clusterOf(Contender.ETCD).nodes())) {
            Latencies latencies = writes.measure();
            Map<String, LatencyRecorder> own = new TreeMap<>(Map.of(
                    "grant", latencies.grants(),
                    "checkpoint write", latencies.checkpointWrites(),
                    "handover", latencies.handovers()));
            ComparisonTable table = tableBeside(Contender.ETCD);
            for (int percentile : List.of(50, 99)) {
                own.forEach((name, recorder) -> table.add(
                        "p" + percentile + " of a " + name + " beside a Put in ms",
                        latencies.puts().percentile(percentile) / 1e6,
                        recorder.percentile(percentile) / 1e6));
            }
        }
    }

    /** Kills a follower, and returns the time until all its instances are served by the other nodes. */
    private double recoverySeconds(LoadedCluster cluster) throws IOException {
        int earlier = cluster.load().count().interruptions();
        cluster.nodes().follower().destroyForcibly();
        long killed = System.nanoTime();
        await("the instances of the killed node of " + cluster.contender())
                .atMost(GrowingSite.PATIENCE)
                .until(
                        cluster.load()::count,
                        now -> now.interruptions() - earlier >= now.started() / 4 && now.waiting() == 0);
        double seconds = (System.nanoTime() - killed) / 1e9;
        checkServed(cluster);
        return seconds;
    }

    /** Checks that every instance is served, has received only what it expects, and has lost no lease. */
    private void checkServed(LoadedCluster cluster) throws IOException {
        InstanceCounts counts = cluster.load().count();
        String label = cluster.contender() + ": " + counts;
        checks.assertThat(counts.unexpected()).as(label).isEmpty();
        checks.assertThat(counts.served()).as(label).isEqualTo(counts.started());
        checks.assertThat(counts.waiting()).as(label).isZero();
        checks.assertThat(counts.lostLeases()).as(label).isZero();
    }

    /** Measures a figure once in each cluster, and records that of this release beside each other one. */
    private void compare(String row, ClusterFigure figure) throws IOException {
        double own = figure.of(clusterOf(Contender.PRESENT));
        for (LoadedCluster other : clusters.values()) {
            if (other.contender() != Contender.PRESENT) {
                tableBeside(other.contender()).add(row, figure.of(other), own);
            }
        }
    }

    private LoadedCluster clusterOf(Contender contender) {
        return Objects.requireNonNull(clusters.get(contender));
    }

    private ComparisonTable tableBeside(Contender other) {
        return tables.computeIfAbsent(other, first -> new ComparisonTable("SITE", other.name()));
    }
}
