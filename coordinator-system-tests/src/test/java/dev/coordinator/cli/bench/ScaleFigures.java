package dev.coordinator.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.errorprone.annotations.FormatMethod;
import dev.coordinator.cli.bench.BenchReport.LatencyFormat;
import dev.coordinator.cli.bench.BenchReport.NodeUsage;
import dev.coordinator.cli.bench.CheckInClient.SessionCheckInClient;
import dev.coordinator.cli.bench.LoadGenerator.LoadPhase;
import dev.coordinator.cli.bench.LoadOptions.NodeSelection;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.connection.ClusterClient.ClusterUnavailableException;
import dev.coordinator.system.harness.CpuQuota;
import dev.coordinator.system.harness.MeasuredRelease;
import dev.coordinator.time.Time;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.Consistency;
import dev.coordinator.v1.GetMetricsRequest;
import dev.coordinator.v1.GetMetricsResponse;
import dev.coordinator.v1.ListPoolsRequest;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.StatusRequest;
import dev.coordinator.v1.StatusResponse;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Benchmark of a cluster's resource use with more and more instances, each of which checks in every 30 s, while
 * snapshots are taken. Prints the figures and asserts no time.
 *
 * <p>Run it with {@code -Plong -Drun=scale}
 */
@Tag("scale")
final class ScaleFigures {

    private static final int INSTANCES_IN_A_POOL = 3;
    private static final int INSTANCES_ON_A_CONNECTION = 60_000;
    private static final int IN_FLIGHT = 8_192;
    private static final Duration INTERVAL = Duration.ofSeconds(30);
    private static final Duration MEASURED = Duration.ofSeconds(60);
    private static final Duration REGISTRATION = Duration.ofMinutes(10);
    private static final Duration ABSENCE = Duration.ofSeconds(15);
    private static final Duration ONE_TRY = Duration.ofSeconds(1);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final Duration RETURN = Duration.ofMinutes(5);
    private static final String LOST_LEASES = "coordinator_pool_changes_total{cause=\"expired\",kind=\"vacated\"}";
    private static final String SNAPSHOTS = "coordinator_snapshot_duration_seconds";
    private static final int ENOUGH_FOR_THE_USUAL_HEAP = 200_000;

    @TempDir
    Path folder;

    static Stream<Arguments> sizesAndReleases() {
        return Stream.of(System.getProperty("scale.pools", "334,3334,10000").split(","))
                .map(Integer::valueOf)
                .flatMap(pools -> MeasuredRelease.available().stream().map(release -> Arguments.of(pools, release)));
    }

    @ParameterizedTest
    @MethodSource("sizesAndReleases")
    void grows(int pools, MeasuredRelease release) throws Exception {
        LoadOptions load = new LoadOptions();
        load.pools = pools;
        load.instances = INSTANCES_IN_A_POOL;
        List<SimulatedInstance> simulatedInstances = load.simulatedInstances("pool-");
        BenchNodes nodes = new BenchNodes(
                release.checkout(),
                folder,
                Map.of(
                        "COORDINATOR_JAVA_OPTS",
                        simulatedInstances.size() > ENOUGH_FOR_THE_USUAL_HEAP ? "-Xmx2g" : "",
                        "COORDINATOR_RAFT_SNAPSHOT_INTERVAL",
                        "30s"));
        try (CpuQuota quota = new CpuQuota(CpuQuota.HALF_A_CORE)) {
            quota.limit(nodes.stage().processes());
            System.out.println("SCALE " + quota);
            new Site(release, nodes, simulatedInstances.size(), INTERVAL.dividedBy(simulatedInstances.size()))
                    .measure(simulatedInstances);
        } finally {
            nodes.stage().stop();
        }
    }

    /**
     * One cluster with its instances.
     *
     * @param period between two check-ins
     */
    private record Site(MeasuredRelease release, BenchNodes nodes, int instances, Duration period) {

        void measure(List<SimulatedInstance> simulatedInstances) throws Exception {
            List<String> leader = nodes.addresses(NodeSelection.leader);
            int connections = 4 + instances / INSTANCES_ON_A_CONNECTION;
            LoadGenerator.ClientFactory clientFactory = (worker, loop, responseListener) ->
                    new SessionCheckInClient(BenchNodes.open(leader, worker, loop), loop, responseListener);
            try (LoadGenerator loadGenerator =
                    new LoadGenerator(Time.system(), connections, simulatedInstances, clientFactory)) {
                register(loadGenerator);
                assertThat(simulatedInstances)
                        .as("instances that renew by their handle")
                        .allMatch(SimulatedInstance::hasHandle);
                loadGenerator.runPhase(LoadPhase.lasting(Time.system(), INTERVAL, IN_FLIGHT, period), answers -> {});
                steady(loadGenerator);
                restartFollower(loadGenerator);
            }
            restart();
        }

        private void register(LoadGenerator loadGenerator) {
            long begin = System.nanoTime();
            LatencyRecorder latencyRecorder =
                    loadGenerator.runPhase(LoadPhase.once(Time.system(), IN_FLIGHT, REGISTRATION), answers -> {});
            print("registered %d/s, %d failed", perSecond(latencyRecorder, begin), latencyRecorder.failed());
        }

        private void steady(LoadGenerator loadGenerator) {
            List<NodeUsage> usesBefore = uses();
            List<String> before = metricsOfAll();
            double written = bytesWritten();
            long begin = System.nanoTime();
            LatencyRecorder latencyRecorder = loadGenerator.runPhase(
                    LoadPhase.lasting(Time.system(), MEASURED, IN_FLIGHT, period), answers -> {});
            double seconds = (System.nanoTime() - begin) / 1e9;
            print(
                    "%.0f/s answered, %d failed %s, p50 %s, p99 %s, longest %s",
                    latencyRecorder.responses() / seconds,
                    latencyRecorder.failed(),
                    latencyRecorder.failures().keySet(),
                    LatencyFormat.of(latencyRecorder.percentile(50)),
                    LatencyFormat.of(latencyRecorder.percentile(99)),
                    LatencyFormat.of(latencyRecorder.longest()));
            for (NodeUsage use : NodeUsage.between(usesBefore, uses())) {
                print(
                        "%s%s: %.0f %% of a processor, %.0f MiB resident",
                        use.node(),
                        use.leads() ? " leads" : "",
                        100 * use.cpuSeconds() / seconds,
                        use.residentBytes() / (1 << 20));
            }
            double inAll = bytesWritten() - written;
            List<String> after = metricsOfAll();
            double lost = 0;
            double snapshots = 0;
            double inSnapshots = 0;
            double making = 0;
            for (int node = 0; node < after.size(); node++) {
                lost += since(before.get(node), after.get(node), LOST_LEASES);
                double made = since(before.get(node), after.get(node), SNAPSHOTS + "_count");
                snapshots += made;
                making += since(before.get(node), after.get(node), SNAPSHOTS + "_sum");
                inSnapshots += made * NodeUsage.value(after.get(node), "coordinator_snapshot_bytes");
            }
            print("%.0f leases lost", lost);
            print(
                    "%.0f snapshots of %.1f MB, made in %.2f s each",
                    snapshots, inSnapshots / snapshots / 1e6, making / snapshots);
            print(
                    "%.0f bytes written to a node's disk for a check-in, without snapshots",
                    (inAll - inSnapshots) / after.size() / latencyRecorder.responses());
        }

        private static double since(String before, String after, String metric) {
            return NodeUsage.value(after, metric) - NodeUsage.value(before, metric);
        }

        private List<String> metricsOfAll() {
            List<String> metrics = metrics();
            assertThat(metrics).hasSize(nodes.pids().size());
            return metrics;
        }

        /** A follower dies, stays away, and starts again, while the check-ins continue. */
        private void restartFollower(LoadGenerator loadGenerator) throws Exception {
            int follower = IntStream.range(0, 3)
                    .filter(node -> uses().stream()
                            .anyMatch(use -> !use.leads() && use.node().equals("n" + node)))
                    .findFirst()
                    .orElseThrow();
            CompletableFuture<LatencyRecorder> load = CompletableFuture.supplyAsync(() -> loadGenerator.runPhase(
                    LoadPhase.lasting(Time.system(), ABSENCE.plus(RETURN), IN_FLIGHT, period), answers -> {}));
            nodes.stage().kill(follower);
            await().pollDelay(ABSENCE).atMost(BenchNodes.PATIENCE).until(() -> true);
            long due = applied().stream().max(Long::compare).orElseThrow();
            long begin = System.nanoTime();
            nodes.stage().launchMissing();
            await().atMost(RETURN).pollInterval(POLL_INTERVAL).until(() -> {
                List<Long> applied = applied();
                return applied.size() == 3 && applied.stream().allMatch(index -> index >= due);
            });
            print(
                    "a follower that was away for %d s is back after %s",
                    ABSENCE.toSeconds(), LatencyFormat.of(System.nanoTime() - begin));
            loadGenerator.stop();
            load.join();
        }

        private void restart() throws Exception {
            nodes.stage().killAll();
            long begin = System.nanoTime();
            nodes.stage().launchMissing();
            await().atMost(RETURN).until(() -> answers());
            print("all killed and started again answer after %s", LatencyFormat.of(System.nanoTime() - begin));
        }

        private boolean answers() {
            try (ClusterClient clusterClient = nodes.connect(ONE_TRY)) {
                clusterClient.read(
                        PoolServiceGrpc.getListPoolsMethod(),
                        ListPoolsRequest.newBuilder()
                                .setPageSize(1)
                                .setConsistency(Consistency.CONSISTENCY_LINEARIZABLE)
                                .build());
                return true;
            } catch (ClusterUnavailableException | StatusRuntimeException notYet) {
                return false;
            }
        }

        /** Applied index of each node that responds. */
        private List<Long> applied() {
            return askAll(ClusterServiceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance()).stream()
                    .map(StatusResponse::getAppliedIndex)
                    .toList();
        }

        private List<NodeUsage> uses() {
            try (ClusterClient clusterClient = nodes.connect()) {
                return NodeUsage.read(clusterClient);
            }
        }

        private List<String> metrics() {
            return askAll(ClusterServiceGrpc.getGetMetricsMethod(), GetMetricsRequest.getDefaultInstance()).stream()
                    .map(GetMetricsResponse::getText)
                    .toList();
        }

        /** Sends a request to all nodes, and returns the responses that arrive. */
        private <Q, A> List<A> askAll(MethodDescriptor<Q, A> method, Q question) {
            try (ClusterClient clusterClient = nodes.connect()) {
                return clusterClient
                        .callEach(clusterClient.endpoints(), method, question, clusterClient.timeout())
                        .values()
                        .stream()
                        .flatMap(callResult -> callResult.response().stream())
                        .toList();
            }
        }

        /** Bytes that all nodes have written to disk since their start. */
        private double bytesWritten() {
            return nodes.pids().stream()
                    .mapToDouble(pid -> {
                        try (Stream<String> lines = Files.lines(Path.of("/proc", Long.toString(pid), "io"))) {
                            return lines.filter(line -> line.startsWith("write_bytes: "))
                                    .mapToDouble(line -> Double.parseDouble(line.substring("write_bytes: ".length())))
                                    .findFirst()
                                    .orElseThrow();
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    })
                    .sum();
        }

        private static long perSecond(LatencyRecorder latencyRecorder, long beginNanos) {
            return Math.round(latencyRecorder.responses() * 1e9 / (System.nanoTime() - beginNanos));
        }

        @FormatMethod
        private void print(String format, Object... values) {
            System.out.printf(
                    Locale.ROOT,
                    "SCALE %s %,9d instances: %s%n",
                    release,
                    instances,
                    String.format(Locale.ROOT, format, values));
        }
    }
}
