package dev.coordinator.server.node.setup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Requester;
import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.ClusterMember.MemberState;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.cluster.NodeChange;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.cluster.RosterHistory;
import dev.coordinator.server.cluster.RosterHistory.RecordedChange;
import dev.coordinator.server.cluster.StorageId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What a survivor's data reveals about the nodes of a lost cluster, and whether the survivor was a voter. */
final class RecoveredRosterTest {

    private static final NodeId N2 = new NodeId("n2");
    private static final StorageId OTHER = new StorageId(77);
    private static final Roster CONFIGURED = new Roster(1, List.of(member(1), member(2), member(3)));
    private static final Roster LOGGED = new Roster(7, List.of(member(2), member(3), member(4)));
    private static final Map<NodeId, StorageId> VOTERS = Map.of(
            new NodeId("n2"), StorageId.FIRST, new NodeId("n3"), StorageId.FIRST, new NodeId("n4"), StorageId.FIRST);

    @Test
    void nodesComeFromTheLogAndNotFromTheConfiguration() {
        Requester alice = new Requester("alice from 10.0.0.9", "");
        NodeChange moved = new NodeChange(NodeChange.Kind.MOVED, member(4), alice);
        RosterHistory rosterHistory =
                new RosterHistory(LOGGED, List.of(new RecordedChange(7, 1_700_000_000_000L, moved)));

        RecoveredRoster nodes = new RecoveredRoster(N2, StorageId.FIRST, rosterHistory, CONFIGURED, VOTERS);

        assertThat(nodes.lines())
                .containsExactly(
                        "  the nodes by its log (version 7):",
                        "    n2  api host2:7400  raft host2:7401  voter, THIS NODE",
                        "    n3  api host3:7400  raft host3:7401  voter",
                        "    n4  api host4:7400  raft host4:7401  voter",
                        "  the last change: n4 moved by alice from 10.0.0.9, 2023-11-14T22:13:20Z");
        assertThat(nodes.withoutVote()).isEmpty();
    }

    @Test
    void withoutARosterInTheLogTheConfigurationIsUsed() {
        RecoveredRoster nodes = new RecoveredRoster(N2, StorageId.FIRST, RosterHistory.NONE, CONFIGURED, Map.of());

        assertThat(nodes.lines())
                .startsWith("  its log names no nodes; by its configuration:")
                .contains("    n1  api host1:7400  raft host1:7401  voter");
        assertThat(nodes.withoutVote()).isEmpty();
    }

    @Test
    void joiningNodeHadNoVote() {
        Roster joining = LOGGED.without(N2)
                .with(new ClusterMember(N2, OTHER, member(2).api(), member(2).raft(), MemberState.JOINING));
        Map<NodeId, StorageId> others = Map.of(new NodeId("n3"), StorageId.FIRST, new NodeId("n4"), StorageId.FIRST);

        RecoveredRoster nodes = new RecoveredRoster(N2, OTHER, RosterHistory.of(joining), CONFIGURED, others);

        assertThat(nodes.lines()).contains("    n2  api host2:7400  raft host2:7401  joining, not a voter, THIS NODE");
        assertThat(nodes.withoutVote()).contains("node n2 was joining and had no vote yet");
    }

    @Test
    void removedNodeHadNoVote() {
        Roster leaving = LOGGED.with(member(2).withState(MemberState.LEAVING));
        assertThat(new RecoveredRoster(N2, StorageId.FIRST, RosterHistory.of(leaving), CONFIGURED, VOTERS)
                        .withoutVote())
                .contains("node n2 was removed from the cluster");

        RecoveredRoster gone = new RecoveredRoster(
                N2,
                StorageId.FIRST,
                RosterHistory.of(LOGGED.without(N2)),
                CONFIGURED,
                Map.of(new NodeId("n3"), StorageId.FIRST));
        assertThat(gone.lines()).contains("    n2 is not among them");
        assertThat(gone.withoutVote()).contains("node n2 is not a voter: it was removed, or never joined");
    }

    @Test
    void oldFolderOfAReplacedNodeHadNoVote() {
        Map<NodeId, StorageId> replaced = Map.of(N2, OTHER, new NodeId("n3"), StorageId.FIRST);

        assertThat(new RecoveredRoster(N2, StorageId.FIRST, RosterHistory.of(LOGGED), CONFIGURED, replaced)
                        .withoutVote())
                .contains("node n2 votes with another data directory");
    }

    private static ClusterMember member(int number) {
        return new ClusterMember(
                new NodeId("n" + number),
                StorageId.FIRST,
                new HostPort("host" + number, 7400),
                new HostPort("host" + number, 7401),
                MemberState.MEMBER);
    }
}
