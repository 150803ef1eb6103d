package dev.coordinator.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.core.NodeImpl;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.testing.FullTier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.assertj.core.util.introspection.FieldSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Interval of the heartbeats of real nodes, whose election timeout is 500 ms. */
@FullTier("waits for JRaft's timers")
final class HeartbeatIntervalTest {

    @Test
    void presentAndLaterLeadersFollowShortLeases(@TempDir Path root) throws IOException {
        try (TestGroup group = TestGroup.startedOfThree(root, 1_000)) {
            awaitInterval(group, 100);

            group.members().forEach(node -> group.node(node).followLeases(true));
            awaitInterval(group, 60);

            NodeId first = group.awaitLeader();
            group.stop(first);
            awaitInterval(group, 60);

            group.node(group.awaitLeader()).followLeases(false);
            awaitInterval(group, 100);
        }
    }

    private static void awaitInterval(TestGroup group, int millis) {
        NodeImpl leader = group.jraftNode(group.awaitLeader()).orElseThrow();
        await("heartbeats every " + millis + " ms")
                .untilAsserted(() -> assertThat(intervals(leader)).containsOnly(millis));
    }

    private static List<Integer> intervals(NodeImpl leader) {
        FieldSupport fields = FieldSupport.extraction();
        return fields.fieldValue("replicatorGroup", ReplicatorGroup.class, leader).listReplicators().stream()
                .map(each -> fields.fieldValue("options.dynamicHeartBeatTimeoutMs", Integer.class, each.getData()))
                .toList();
    }
}
