package dev.coordinator.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.v1.ClusterOperationsServiceGrpc;
import dev.coordinator.v1.DrainNodeRequest;
import dev.coordinator.v1.TransferLeadershipRequest;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Draining of one node in a cluster of three real processes. */
@Tag("operations")
final class DrainIT {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    Path folder;

    private NodeCluster nodes;

    @BeforeEach
    void start() throws Exception {
        nodes = ClusterSpec.nodes(3).withSteadyLeader().start(folder);
    }

    @AfterEach
    void stop() throws InterruptedException {
        if (nodes != null) {
            nodes.stop();
        }
    }

    @Test
    void drainedLeaderTransfersLeadershipAndIsNotElectedAgain() {
        int drained = nodes.awaitLeader();
        await().atMost(PATIENCE)
                .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                .until(() -> drain(drained));

        int second = leaderOtherThan(drained);
        int third = IntStream.range(0, 3)
                .filter(node -> node != drained && node != second)
                .findFirst()
                .orElseThrow();

        assertThat(handOver(second)).isEqualTo(third);
        assertThat(handOver(third)).isEqualTo(second);
    }

    private boolean drain(int node) {
        stub(node).drainNode(DrainNodeRequest.newBuilder().setNodeId("n" + node).build());
        return true;
    }

    /** Returns the next leader. Right after an election a transfer may be rejected, and one that has begun may fail. */
    private int handOver(int from) {
        return await().atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                .until(
                        () -> {
                            int leader = nodes.awaitLeader();
                            if (leader == from) {
                                stub(from).transferLeadership(TransferLeadershipRequest.getDefaultInstance());
                            }
                            return leader;
                        },
                        leader -> leader != from);
    }

    private int leaderOtherThan(int before) {
        return await().atMost(PATIENCE).until(nodes::awaitLeader, leader -> leader != before);
    }

    private ClusterOperationsServiceGrpc.ClusterOperationsServiceBlockingStub stub(int node) {
        return ClusterOperationsServiceGrpc.newBlockingStub(nodes.rawChannel(node))
                .withDeadlineAfter(10, TimeUnit.SECONDS);
    }
}
