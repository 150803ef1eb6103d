package dev.coordinator.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.server.node.CommandRun;
import dev.coordinator.system.harness.Backups;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.CheckpointOutcome;
import dev.coordinator.v1.CheckpointServiceGrpc;
import dev.coordinator.v1.CheckpointWrite;
import dev.coordinator.v1.Checkpoints;
import dev.coordinator.v1.GetCheckpointsRequest;
import dev.coordinator.v1.LeaseServiceGrpc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checkpoints on three real nodes: through followers, a snapshot, a restart, and a backup with its restore. */
final class CheckpointsIT {

    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final String POOL = "orders";

    @TempDir
    Path folder;

    private final List<NodeCluster> clusters = new ArrayList<>();
    private long seq;

    @AfterEach
    void stop() throws Exception {
        for (NodeCluster cluster : clusters) {
            cluster.stop();
        }
    }

    @Test
    void theNextPrimaryReceivesEveryConfirmedWrite() throws Exception {
        NodeCluster nodes = ClusterSpec.nodes(3)
                .withSteadyLeader()
                .withRaft("snapshot_interval: 10s")
                .start(Files.createDirectory(folder.resolve("old")));
        clusters.add(nodes);
        int follower = (nodes.awaitLeader() + 1) % 3;
        long epoch =
                checkIn(nodes, follower, request("a").setLeaseTtlMs(600_000)).getEpoch();
        write(nodes, follower, request("a"), epoch, "in-snapshot");
        awaitSnapshots(write(nodes, follower, request("a"), epoch, "too").getLogIndex());
        write(nodes, follower, request("a").setRelease(true), epoch, "in-log");
        Map<String, String> all = Map.of("in-snapshot", "1", "too", "1", "in-log", "1");

        nodes.killAll();
        nodes.startMissing();
        follower = (nodes.awaitLeader() + 1) % 3;

        CheckInResponse granted =
                checkIn(nodes, follower, request("a").setHoldingEpoch(0).setLeaseTtlMs(600_000));
        assertThat(granted.getCheckpoints())
                .isEqualTo(Checkpoints.newBuilder().putAllValues(all).build());
        assertThat(granted.getLeaseValidMs()).isEqualTo(540_000);
        assertThat(checkIn(nodes, follower, request("a").setHoldingEpoch(granted.getEpoch()))
                        .hasCheckpoints())
                .isFalse();
        int measured = follower;
        await().atMost(PATIENCE)
                .untilAsserted(
                        () -> assertThat(metrics(nodes, measured)).contains("coordinator_checkpoint_bytes 407.0"));
        checkIn(
                nodes,
                follower,
                request("a")
                        .setCheckpointWrite(
                                CheckpointWrite.newBuilder().setEpoch(epoch).putValues("late", "1")));
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(metrics(nodes, measured))
                        .containsPattern("coordinator_checkpoint_writes_total.outcome=.not_holder.. [1-9]"));

        Path backup = folder.resolve("state.backup");
        Backups.save(nodes.channel(0), backup);
        nodes.stop();
        NodeCluster restored = ClusterSpec.nodes(3)
                .restoredFrom(backup, CommandRun.newClusterId(backup))
                .start(Files.createDirectory(folder.resolve("new")));
        clusters.add(restored);
        assertThat(CheckpointServiceGrpc.newBlockingStub(restored.channel(0))
                        .getCheckpoints(
                                GetCheckpointsRequest.newBuilder().setPool(POOL).build())
                        .getCheckpoints())
                .isEqualTo(Checkpoints.newBuilder()
                        .putAllValues(all)
                        .setMayBeOld(true)
                        .build());
    }

    private CheckInResponse write(
            NodeCluster nodes, int node, CheckInRequest.Builder request, long epoch, String name) {
        CheckInResponse response = checkIn(
                nodes,
                node,
                request.setHoldingEpoch(epoch)
                        .setLeaseTtlMs(600_000)
                        .setCheckpointWrite(
                                CheckpointWrite.newBuilder().setEpoch(epoch).putValues(name, "1")));
        assertThat(response.getCheckpointWrite().getOutcome())
                .isEqualTo(CheckpointOutcome.CHECKPOINT_OUTCOME_CONFIRMED);
        return response;
    }

    /** The folder of a snapshot is named after its last entry. */
    private void awaitSnapshots(long index) {
        for (int node = 0; node < 3; node++) {
            Path snapshots = folder.resolve("old/n" + node + "/snapshot");
            await().atMost(PATIENCE).ignoreExceptions().until(() -> {
                try (Stream<Path> files = Files.list(snapshots)) {
                    return files.map(file -> file.getFileName().toString())
                            .filter(name -> name.startsWith("snapshot_"))
                            .anyMatch(name -> Long.parseLong(name.substring("snapshot_".length())) >= index);
                }
            });
        }
    }

    private static String metrics(NodeCluster nodes, int node) throws Exception {
        return nodes.node(node).rest().text("/metrics");
    }

    private static CheckInRequest.Builder request(String instance) {
        return CheckInRequest.newBuilder().setPool(POOL).setInstanceId(instance).setIncarnation(7);
    }

    private CheckInResponse checkIn(NodeCluster nodes, int node, CheckInRequest.Builder request) {
        return LeaseServiceGrpc.newBlockingStub(nodes.channel(node))
                .checkIn(request.setSeq(++seq).build());
    }
}
