package dev.coordinator.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.testing.FullTier;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the state machine of a real follower learns about the requests of its leader. */
@FullTier("waits for JRaft's timers")
final class ArrivalOfEntriesTest {

    /** The follower knows its leader only from heartbeats and from JRaft's own entry. */
    @Test
    void onlyEntriesOfTheStateMachineAreReported(@TempDir Path root) throws IOException {
        try (TestGroup group = TestGroup.startedOfThree(root, 1_000)) {
            NodeId leader = group.awaitLeader();
            RecordingStateMachine follower = group.stateMachine(group.someFollower());
            assertThat(follower.arrivals()).isZero();

            group.append(leader, group.stateMachine(leader).leading().orElseThrow(), "first");

            await("the entry").until(() -> follower.entries().contains("first"));
            assertThat(follower.arrivals()).isPositive();
        }
    }
}
