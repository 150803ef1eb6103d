package dev.coordinator.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.coordinator.lease.Requester;
import dev.coordinator.server.cluster.ClusterMember.MemberState;
import dev.coordinator.server.cluster.RosterHistory.RecordedChange;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Rules for cluster rosters and the history of their changes. */
final class RosterTest {

    private static final ClusterMember N1 = member("n1", 1, MemberState.MEMBER);
    private static final ClusterMember N2 = member("n2", 2, MemberState.MEMBER);

    @Test
    void oneNodeJoinsOrLeavesAtATime() {
        Roster joining = new Roster(1, List.of(N1)).with(N2.withState(MemberState.JOINING));

        assertThat(joining.memberInTransition()).contains(N2.withState(MemberState.JOINING));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> joining.with(N1.withState(MemberState.LEAVING)))
                .withMessageContaining("one node joins or leaves at a time");
        assertThat(joining.with(N2.withState(MemberState.LEAVING)).memberInTransition())
                .contains(N2.withState(MemberState.LEAVING));
    }

    @Test
    void noTwoNodesShareAnAddressOrAName() {
        Roster one = new Roster(1, List.of(N1));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> one.with(N2.withAddresses(N1.api(), N2.raft())))
                .withMessageContaining("share the api address 127.0.0.1:7001");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> one.with(N2.withAddresses(N2.api(), N1.raft())))
                .withMessageContaining("share the raft address 127.0.0.1:8001");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Roster(1, List.of(N1, N1)))
                .withMessageContaining("node n1 is named more than once");
    }

    @Test
    void tenthNodeIsRejected() {
        List<ClusterMember> ten = IntStream.rangeClosed(1, 10)
                .mapToObj(i -> member("n" + i, i, MemberState.MEMBER))
                .toList();

        assertThat(new Roster(1, ten.subList(0, 9)).members()).hasSize(9);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Roster(1, ten))
                .withMessageContaining("at most 9 nodes, not 10");
    }

    @Test
    void rosterIsReplacedOnlyByItsSuccessor() {
        Roster first = new Roster(1, List.of(N1));
        Roster second = first.with(N2);

        assertThat(Roster.NONE.orNext(first)).isEqualTo(first);
        assertThat(first.orNext(second)).isEqualTo(second);
        assertThat(first.orNext(first)).isEqualTo(first);
        assertThat(Roster.NONE.orNext(second)).isEqualTo(Roster.NONE);
        assertThat(second.orNext(first.without(N1.id()))).isEqualTo(second);
    }

    @Test
    void latestChangesAreKeptInOrder() {
        RosterHistory rosterHistory = RosterHistory.of(new Roster(1, List.of(N1, N2)));

        for (int i = 1; i <= RosterHistory.MAX_CHANGES + 6; i++) {
            ClusterMember moved = N2.withAddresses(new HostPort("127.0.0.1", 100 + i), N2.raft());
            NodeChange change = new NodeChange(NodeChange.Kind.MOVED, moved, new Requester("alice", "move " + i));
            rosterHistory = rosterHistory.after(RosterUpdate.after(rosterHistory.roster(), change), 1_000 + i);
        }

        assertThat(rosterHistory.history()).hasSize(RosterHistory.MAX_CHANGES);
        assertThat(rosterHistory.history().get(0).version()).isEqualTo(8);
        RecordedChange last = rosterHistory.history().get(RosterHistory.MAX_CHANGES - 1);
        assertThat(last.version()).isEqualTo(rosterHistory.roster().version()).isEqualTo(71);
        assertThat(last.wallMillis()).isEqualTo(1_070);
        assertThat(last.change().requester().comment()).isEqualTo("move 70");
    }

    @Test
    void outdatedChangeIsNotRecorded() {
        RosterHistory first = RosterHistory.of(new Roster(1, List.of(N1, N2)));
        NodeChange left = new NodeChange(NodeChange.Kind.LEFT, N2, Requester.NONE);
        RosterUpdate next = RosterUpdate.after(first.roster(), left);
        RosterHistory second = first.after(next, 5);

        assertThat(second.history()).containsExactly(new RecordedChange(2, 5, left));
        assertThat(second.roster().members()).containsOnlyKeys(N1.id());
        assertThat(second.after(next, 6)).isEqualTo(second);
    }

    @Test
    void requesterNameAndCommentHaveAtMost256Characters() {
        assertThat(new NodeChange(NodeChange.Kind.MOVED, N2, new Requester("\uD83D\uDE00".repeat(256), ""))
                        .requester()
                        .name())
                .hasSize(512);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new NodeChange(NodeChange.Kind.MOVED, N2, new Requester("", "x".repeat(257))))
                .withMessage("a requester's comment must have at most 256 characters, not 257");
    }

    @Test
    void replicatedRosterOverridesTheStoredOneAndThatTheConfiguration() {
        Roster seed = new Roster(1, List.of(N1));
        RosterHolder rosterHolder = new RosterHolder(seed);
        assertThat(rosterHolder.current()).isEqualTo(seed);

        rosterHolder.setRemembered(seed.with(N2));
        assertThat(rosterHolder.current()).isEqualTo(seed.with(N2));
        assertThat(rosterHolder.replicated()).isEqualTo(Roster.NONE);

        Roster later = seed.with(N2).without(N1.id());
        rosterHolder.replicated(RosterHistory.of(later));
        assertThat(rosterHolder.current()).isEqualTo(later);
    }

    @Test
    void replayOfTheLogDoesNotReplaceANewerStoredRoster() {
        Roster seed = new Roster(1, List.of(N1));
        RosterHolder rosterHolder = new RosterHolder(seed);
        rosterHolder.setRemembered(seed.with(N2));

        rosterHolder.replicated(RosterHistory.of(seed));

        assertThat(rosterHolder.current()).isEqualTo(seed.with(N2));
    }

    @Test
    void randomStorageIdNeverEqualsThatOfTheFirstNodes() {
        SplittableRandom random = new SplittableRandom(7);

        for (int i = 0; i < 10_000; i++) {
            assertThat(StorageId.random(random)).isNotEqualTo(StorageId.FIRST);
        }
    }

    @Test
    void addressesAreParsedAsFormatted() {
        for (String text : List.of("n1:7400", "10.0.0.1:1", "[2001:db8::1]:65535", "n1.example.net:7400")) {
            assertThat(HostPort.parseVerbatim(text)).hasToString(text);
        }
        for (String text : List.of("n1", ":7400", "n1:", "n1:0", "n1:65536", "2001:db8::1:7400", "a b:1", "n1:x", "")) {
            assertThatIllegalArgumentException().as(text).isThrownBy(() -> HostPort.parseVerbatim(text));
        }
    }

    private static ClusterMember member(String id, int number, MemberState memberState) {
        return new ClusterMember(
                new NodeId(id),
                StorageId.FIRST,
                new HostPort("127.0.0.1", 7000 + number),
                new HostPort("127.0.0.1", 8000 + number),
                memberState);
    }
}
