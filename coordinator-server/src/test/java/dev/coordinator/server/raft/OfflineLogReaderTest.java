package dev.coordinator.server.raft;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.membership.VoterConfiguration;
import dev.coordinator.server.replication.LogReplayer;
import dev.coordinator.testing.FullTier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reading the log of a stopped node, for its last voters. */
@FullTier("runs Raft nodes, with JRaft's timers")
final class OfflineLogReaderTest {

    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final NodeId C = new NodeId("c");

    @TempDir
    Path root;

    @Test
    void votersAreThoseOfTheLastConfigurationInTheLog() throws IOException {
        try (TestGroup group = TestGroup.startedOfThree(root, 1_000_000)) {
            NodeId leader = group.awaitLeader();
            NodeId removed = leader.equals(C) ? B : C;
            NodeId other = leader.equals(A) ? (removed.equals(B) ? C : B) : A;
            await().until(() -> group.node(removed).status().lastLogIndex() > 0);
            group.stop(removed);
            assertThat(last(group, removed).voters())
                    .isEqualTo(Map.of(A, StorageId.FIRST, B, StorageId.FIRST, C, StorageId.FIRST));

            ClusterMember clusterMember =
                    group.rosterHolder().seed().member(removed).orElseThrow();
            assertThat(outcome(group.node(leader).voterConfiguration(), clusterMember))
                    .isEmpty();
            group.stop(leader);

            OfflineLogReader.LogEnd logEnd = last(group, leader);
            assertThat(logEnd.voters()).isEqualTo(Map.of(leader, StorageId.FIRST, other, StorageId.FIRST));
            assertThat(logEnd.index()).isPositive();
            assertThat(logEnd.term()).isPositive();
        }
    }

    private static OfflineLogReader.LogEnd last(TestGroup group, NodeId node) throws IOException {
        try (OfflineLogReader log = OfflineLogReader.open(group.settings(node))) {
            assertThat(log.storageId()).isEqualTo(StorageId.FIRST);
            return log.replay(new LogReplayer(), Long.MAX_VALUE);
        }
    }

    private static Optional<String> outcome(VoterConfiguration voterConfiguration, ClusterMember clusterMember) {
        CompletableFuture<Optional<String>> done = new CompletableFuture<>();
        voterConfiguration.removeVoter(clusterMember, done::complete);
        return done.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
    }
}
