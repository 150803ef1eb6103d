package dev.coordinator.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.Struct;
import com.google.protobuf.Timestamp;
import com.google.protobuf.Value;
import dev.coordinator.system.harness.ClusterFixture;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.system.harness.ServerProcess;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.GetMetricsRequest;
import dev.coordinator.v1.JobDescription;
import dev.coordinator.v1.JobIncident;
import dev.coordinator.v1.JobIncidentKind;
import dev.coordinator.v1.JobReport;
import dev.coordinator.v1.JobSource;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.LeaseServiceGrpc.LeaseServiceFutureStub;
import dev.coordinator.v1.LeaveRequest;
import dev.coordinator.v1.MemoryUse;
import dev.coordinator.v1.Role;
import dev.coordinator.v1.StatusResponse;
import io.grpc.Status;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Three nodes with the default heap are filled until they refuse, and must then still do all their work. They take a
 * snapshot every 30 s, so that snapshots are written under load, and a new node needs one.
 */
@Tag("full-cluster")
final class FullClusterRun {
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final int POOLS_AT_ONCE = 256;
    private static final int MAX_POOLS = 500_000;

    /** The instances that fill the cluster check in once, and must stay live. */
    private static final long LONG_TTL_MILLIS = Duration.ofHours(3).toMillis();

    enum Way {
        LARGEST_INSTANCES,
        RESTARTS_OF_PODS,
        MANY_POOLS,
        FAILING_JOBS,
        MIX
    }

    private static final List<Way> MIXED = List.copyOf(EnumSet.complementOf(EnumSet.of(Way.MIX)));

    @TempDir
    Path folder;

    private final SplittableRandom random = new SplittableRandom(Long.getLong("seed", 1));
    private long seq;

    static Stream<Way> ways() {
        String chosen = System.getProperty("full.ways", "");
        return chosen.isEmpty()
                ? Stream.of(Way.values())
                : Stream.of(chosen.split(",")).map(Way::valueOf);
    }

    @ParameterizedTest
    @MethodSource("ways")
    void aFullClusterRefusesGrowthAndStillWorks(Way way) throws Exception {
        try (ClusterFixture cluster =
                new ClusterFixture(folder, ClusterSpec.nodes(3).withRaft("snapshot_interval: 30s"))) {
            NodeCluster nodes = cluster.nodes();
            nodes.anyAlive().removeTtlCap();
            await("a budget").atMost(PATIENCE).until(() -> memory(nodes, 0).getBudgetBytes() > 0);
            assertThat(checkIn(nodes, "billing-1")).isEqualTo(Role.ROLE_PRIMARY);

            Status refusal = fill(nodes, way);
            assertThat(refusal.getDescription()).contains("bytes of state", "budget of", "raise -Xmx");
            nodes.awaitCaughtUp();
            StatusResponse full = nodes.node(0).awaitStatus();
            print(way, full);
            assertThat(cluster.run("doctor", "--observe", "0", "--timeout", "60s", "-o", "json"))
                    .isEqualTo(1);
            assertThat(cluster.output()).contains("state-budget");

            replacePrimary(nodes, "billing-1", "billing-2");
            killLeader(nodes);
            replacePrimary(nodes, "billing-2", "billing-3");
            addNode(cluster, full);
            Path backup = cluster.file("full.backup");
            assertThat(cluster.run("backup", "save", backup.toString(), "--timeout", "120s"))
                    .as(cluster.output())
                    .isZero();
            assertAllRun(nodes, 4);
            nodes.stop();
            restore(cluster, backup, full);
        }
    }

    /** Returns the first refusal. A request that fails in another way, as in an election, only leaves its pool smaller. */
    private Status fill(NodeCluster nodes, Way way) throws Exception {
        for (int first = 0; first < MAX_POOLS; first += POOLS_AT_ONCE) {
            LeaseServiceFutureStub leases = LeaseServiceGrpc.newFutureStub(nodes.rawChannel(first / POOLS_AT_ONCE % 3))
                    .withDeadlineAfter(1, TimeUnit.MINUTES);
            List<ListenableFuture<?>> pools = new ArrayList<>();
            for (int pool = first; pool < first + POOLS_AT_ONCE; pool++) {
                pools.add(fillPool(leases, "shard-" + pool, way));
            }
            Optional<Status> refusal = Optional.empty();
            for (ListenableFuture<?> pool : pools) {
                try {
                    pool.get();
                } catch (ExecutionException failed) {
                    Status status = Status.fromThrowable(failed);
                    refusal = String.valueOf(status.getDescription()).contains("bytes of state")
                            ? Optional.of(status)
                            : refusal;
                }
            }
            if (refusal.isPresent()) {
                return refusal.get();
            }
            assertAllRun(nodes, 3);
        }
        throw new AssertionError("the cluster has accepted " + MAX_POOLS + " pools");
    }

    private ListenableFuture<?> fillPool(LeaseServiceFutureStub leases, String pool, Way way) {
        return switch (way) {
            case LARGEST_INSTANCES -> joinLargest(leases, pool, 3);
            case RESTARTS_OF_PODS -> restartPods(leases, pool, 3);
            case MANY_POOLS -> leases.checkIn(small(pool, "a").build());
            case FAILING_JOBS ->
                leases.checkIn(small(pool, "a").setJobReport(failingJobs(pool)).build());
            case MIX -> fillPool(leases, pool, MIXED.get(random.nextInt(MIXED.size())));
        };
    }

    private static ListenableFuture<?> joinLargest(LeaseServiceFutureStub leases, String pool, int instances) {
        ListenableFuture<?> joined = leases.checkIn(largest(pool, "host-" + instances));
        return instances == 1
                ? joined
                : Futures.transformAsync(
                        joined, response -> joinLargest(leases, pool, instances - 1), MoreExecutors.directExecutor());
    }

    /** Pods come and leave, and the last one stays. */
    private static ListenableFuture<?> restartPods(LeaseServiceFutureStub leases, String pool, int restarts) {
        String pod = pool + "-7d9f8b6c5-" + restarts;
        ListenableFuture<?> joined = leases.checkIn(largest(pool, pod));
        if (restarts == 0) {
            return joined;
        }
        ListenableFuture<?> left = Futures.transformAsync(
                joined, response -> leases.leave(leave(pool, pod, 2)), MoreExecutors.directExecutor());
        return Futures.transformAsync(
                left, response -> restartPods(leases, pool, restarts - 1), MoreExecutors.directExecutor());
    }

    private static CheckInRequest.Builder small(String pool, String id) {
        return CheckInRequest.newBuilder()
                .setPool(pool)
                .setInstanceId(id)
                .setIncarnation(1)
                .setSeq(1)
                .setLeaseTtlMs(LONG_TTL_MILLIS);
    }

    private static CheckInRequest largest(String pool, String id) {
        CheckInRequest.Builder request = small(pool, id)
                .setAddress(text(pool, 256))
                .setInfo(Struct.newBuilder()
                        .putFields(
                                "build",
                                Value.newBuilder()
                                        .setStringValue(text(pool, 4_000))
                                        .build()));
        for (int label = 0; label < 16; label++) {
            request.putLabels(text(label + "-", 63), text(pool, 256));
        }
        return request.build();
    }

    private static JobReport failingJobs(String pool) {
        JobReport.Builder report = JobReport.newBuilder();
        for (int job = 0; job < 32; job++) {
            report.addJobs(JobDescription.newBuilder()
                    .setName("job-" + job)
                    .setSource(JobSource.newBuilder().setTitle(text(pool, 80)).setFile(text(pool, 160))));
        }
        for (int job = 0; job < 16; job++) {
            report.addIncidents(JobIncident.newBuilder()
                    .setJob("job-" + job)
                    .setKind(JobIncidentKind.JOB_INCIDENT_KIND_FAILED)
                    .setDue(Timestamp.newBuilder().setSeconds(Instant.now().getEpochSecond()))
                    .setErrorOutput(text("ошибка: " + pool, 1_000)));
        }
        return report.build();
    }

    private static String text(String start, int length) {
        return start + "x".repeat(length - start.length());
    }

    private static LeaveRequest leave(String pool, String id, long seq) {
        return LeaveRequest.newBuilder()
                .setPool(pool)
                .setInstanceId(id)
                .setIncarnation(1)
                .setSeq(seq)
                .build();
    }

    private Role checkIn(NodeCluster nodes, String id) {
        return LeaseServiceGrpc.newBlockingStub(nodes.anyAlive().channel())
                .checkIn(largest("billing", id).toBuilder().setSeq(++seq).build())
                .getRole();
    }

    private void replacePrimary(NodeCluster nodes, String dead, String replacement) {
        assertThat(checkIn(nodes, dead)).isEqualTo(Role.ROLE_PRIMARY);
        LeaseServiceGrpc.newBlockingStub(nodes.anyAlive().channel()).leave(leave("billing", dead, Long.MAX_VALUE));
        assertThat(checkIn(nodes, replacement)).isEqualTo(Role.ROLE_PRIMARY);
    }

    private static void killLeader(NodeCluster nodes) throws Exception {
        int leader = nodes.awaitLeader();
        nodes.kill(leader);
        nodes.awaitLeader();
        nodes.startAgain(leader);
        await("the restarted node")
                .atMost(PATIENCE)
                .until(() -> memory(nodes, leader).getStateBytes() > 0);
    }

    private static void addNode(ClusterFixture cluster, StatusResponse full) throws Exception {
        NodeCluster nodes = cluster.nodes();
        await("a snapshot of the full state")
                .atMost(PATIENCE)
                .pollInterval(Duration.ofSeconds(2))
                .ignoreExceptions()
                .until(() -> metric(nodes, nodes.awaitLeader(), "coordinator_snapshot_index") > full.getAppliedIndex());
        int added = nodes.startJoining();
        assertThat(cluster.run(
                        "cluster",
                        "add",
                        "n" + added,
                        "--api",
                        nodes.api(added),
                        "--raft",
                        nodes.raft(added),
                        "--timeout",
                        "180s"))
                .as(cluster.output())
                .isZero();
        await("the state on the new node")
                .atMost(PATIENCE)
                .until(() -> memory(nodes, added).getNeededStateBytes()
                        >= full.getMemory().getNeededStateBytes() - 100_000);
        assertThat(metric(nodes, added, "coordinator_snapshot_index")).isGreaterThan((double) full.getAppliedIndex());
    }

    private static void restore(ClusterFixture cluster, Path backup, StatusResponse full) throws Exception {
        Path output = cluster.file("cluster-id.txt");
        assertThat(ServerProcess.run(
                        ServerProcess.THIS_RELEASE, output, "new-cluster-id", "--restore", backup.toString()))
                .isZero();
        String clusterId = Files.readAllLines(output).stream()
                .filter(line -> line.matches("\\S+"))
                .findFirst()
                .orElseThrow();
        NodeCluster restored = cluster.restore("restored", clusterId, backup);
        try {
            restored.awaitCaughtUp();
            assertThat(restored.node(0).awaitStatus().getPools()).isEqualTo(full.getPools());
            assertAllRun(restored, 3);
        } finally {
            restored.stop();
        }
    }

    private static void assertAllRun(NodeCluster nodes, int count) throws Exception {
        for (int node = 0; node < count; node++) {
            assertThat(nodes.node(node).isAlive()).as("node " + node + " runs").isTrue();
        }
    }

    private static MemoryUse memory(NodeCluster nodes, int node) {
        return nodes.status(node).map(StatusResponse::getMemory).orElse(MemoryUse.getDefaultInstance());
    }

    private static double metric(NodeCluster nodes, int node, String name) {
        return ClusterServiceGrpc.newBlockingStub(nodes.channel(node))
                .getMetrics(GetMetricsRequest.getDefaultInstance())
                .getText()
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length() + 1)))
                .findFirst()
                .orElse(0);
    }

    private static void print(Way way, StatusResponse full) {
        MemoryUse memory = full.getMemory();
        System.out.printf(
                "%s: refused at %d pools and %d instances; state %d MiB, needed %d MiB, budget %d MiB, heap after a full collection %d MiB%n",
                way,
                full.getPools(),
                full.getInstances(),
                memory.getStateBytes() >> 20,
                memory.getNeededStateBytes() >> 20,
                memory.getBudgetBytes() >> 20,
                memory.getHeapRetainedBytes() >> 20);
    }
}
