package dev.coordinator.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.GetMetricsRequest;
import dev.coordinator.v1.GetMetricsResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Metrics of three real nodes. */
@Tag("operations")
final class MetricsIT {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String GRANTED = "coordinator_pool_changes_total{cause=\"first\",kind=\"granted\"}";
    private static final String PRIMARIES = "coordinator_check_ins_total{outcome=\"primary\"}";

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
    void decisionIsCountedOnceInTheClusterAndNotAgainAfterARestart() throws Exception {
        int leader = nodes.awaitLeader();
        int follower = (leader + 1) % 3;
        nodes.node(follower).rest().send("POST", "/v1/pools/demo/instances/a:checkIn", "");

        await().atMost(PATIENCE).untilAsserted(() -> {
            assertThat(sum(GRANTED)).isEqualTo(1);
            assertThat(value(follower, PRIMARIES)).isEqualTo(1);
            assertThat(sum(PRIMARIES)).isEqualTo(1);
        });
        assertThat(value(leader, "coordinator_raft_leading")).isEqualTo(1);
        assertThat(sum("coordinator_raft_leading")).isEqualTo(1);
        await().atMost(PATIENCE).until(() -> sum("coordinator_pools{state=\"held\"}") == 3);

        GetMetricsResponse reported = ClusterServiceGrpc.newBlockingStub(nodes.channel(leader))
                .getMetrics(GetMetricsRequest.getDefaultInstance());
        assertThat(reported.getNodeId()).isEqualTo("n" + leader);
        assertThat(reported.getText()).contains("\ncoordinator_raft_leading 1", "\n" + GRANTED + " 1");

        nodes.kill(follower);
        nodes.startAgain(follower);
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> value(follower, "coordinator_pools{state=\"held\"}") == 1);
        assertThat(sum(GRANTED)).isEqualTo(1);
    }

    private double value(int node, String metric) throws IOException, InterruptedException {
        return nodes.node(node).rest().metric(metric);
    }

    private double sum(String metric) throws IOException, InterruptedException {
        return value(0, metric) + value(1, metric) + value(2, metric);
    }
}
