package dev.coordinator.server.membership;

import static dev.coordinator.server.membership.FakeVoterConfiguration.api;
import static dev.coordinator.server.membership.FakeVoterConfiguration.id;
import static dev.coordinator.server.membership.FakeVoterConfiguration.raft;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.common.text.SiteName;
import dev.coordinator.lease.Requester;
import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.ClusterMember.MemberState;
import dev.coordinator.server.cluster.NodeChange;
import dev.coordinator.server.cluster.NodePlacement;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.cluster.RosterHistory;
import dev.coordinator.server.cluster.RosterHistory.RecordedChange;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.membership.ClusterMembershipService.MembershipResult;
import dev.coordinator.server.membership.ClusterMembershipService.MembershipResult.MembershipRejection;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.LogChecksumHistory;
import dev.coordinator.server.replication.ReplicatedLog.LogStatus;
import dev.coordinator.testing.ManualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Operations on cluster membership, and rejection of those that would put the quorum at risk. */
final class ClusterMembershipServiceTest {

    private static final NodePlacement WITNESS = new NodePlacement(Optional.empty(), true);

    private static final Requester ALICE = new Requester("alice from 10.0.0.9", "new machine");

    private final FakeVoterConfiguration three = new FakeVoterConfiguration(3);

    @Test
    void waitingNodeIsAddedAsJoiningWithItsStorageId() {
        three.listening = Optional.of(new NodeInfo(id(4), new StorageId(77), 0, false));

        assertThat(add(three, 4)).isInstanceOf(MembershipResult.Accepted.class);

        assertThat(three.rosterHolder.replicated().member(id(4)))
                .contains(new ClusterMember(id(4), new StorageId(77), api(4), raft(4), MemberState.JOINING));
        assertThat(three.voters).doesNotContainKey(id(4));
    }

    @Test
    void repeatedAddChangesNothing() {
        three.listening = Optional.of(new NodeInfo(id(4), new StorageId(77), 0, false));
        add(three, 4);

        assertThat(add(three, 4)).isInstanceOf(MembershipResult.Accepted.class);

        assertThat(three.written).hasSize(1);
    }

    @Test
    void absentOrDifferentNodeIsNotAdded() {
        assertRejected(
                add(three, 4), MembershipRejection.NOT_REACHED, "no node of this cluster responds at 10.0.0.4:7401");

        three.listening = Optional.of(new NodeInfo(id(9), new StorageId(77), 0, false));
        assertRejected(add(three, 4), MembershipRejection.OTHER_NODE_THERE, "10.0.0.4:7401 is n9, not n4");
        assertThat(three.written).isEmpty();
    }

    @Test
    void usedNameOrAddressIsRejected() {
        three.listening = Optional.of(new NodeInfo(id(2), new StorageId(77), 0, false));
        assertRejected(
                outcome(callback -> membership(three).addNode(id(2), api(8), raft(8), ALICE, callback)),
                MembershipRejection.KNOWN_NODE,
                "node n2 is already in the cluster");

        three.listening = Optional.of(new NodeInfo(id(4), new StorageId(77), 0, false));
        assertRejected(
                outcome(callback -> membership(three).addNode(id(4), api(1), raft(4), ALICE, callback)),
                MembershipRejection.BROKEN_RULE,
                "two nodes share the api address 10.0.0.1:7400");
    }

    @Test
    void oneNodeJoinsOrLeavesAtATime() {
        three.listening = Optional.of(new NodeInfo(id(4), new StorageId(77), 0, false));
        add(three, 4);

        assertRejected(add(three, 5), MembershipRejection.OTHER_NODE_THERE, "");
        three.listening = Optional.of(new NodeInfo(id(5), new StorageId(78), 0, false));
        assertRejected(add(three, 5), MembershipRejection.CHANGE_UNDER_WAY, "node n4 is joining");
        assertRejected(remove(three, 1), MembershipRejection.CHANGE_UNDER_WAY, "node n4 is joining");
        assertThat(remove(three, 4)).isInstanceOf(MembershipResult.Accepted.class);
        assertThat(three.rosterHolder.replicated().member(id(4)).map(ClusterMember::state))
                .contains(MemberState.LEAVING);
    }

    @Test
    void joiningNodeCanBeRemovedWhileTheVotersAreChanging() {
        three.listening = Optional.of(new NodeInfo(id(4), new StorageId(77), 0, false));
        add(three, 4);
        three.settled = false;

        assertThat(remove(three, 4)).isInstanceOf(MembershipResult.Accepted.class);
        assertRejected(remove(three, 1), MembershipRejection.CHANGE_UNDER_WAY, "");
    }

    @Test
    void changeThatLeavesNoReachableQuorumIsRejected() {
        three.silent.add(id(3));

        assertRejected(remove(three, 2), MembershipRejection.QUORUM_AT_RISK, "2 of 3 voters are reachable (not: n3)");
        assertRejected(move(three, 2, 8), MembershipRejection.QUORUM_AT_RISK, "while node n2 moves");
        assertThat(remove(three, 3)).isInstanceOf(MembershipResult.Accepted.class);
        assertThat(three.written).hasSize(1);
    }

    @Test
    void nodeIsAddedOnlyIfTheLargerClusterHasAQuorum() {
        FakeVoterConfiguration four = new FakeVoterConfiguration(4);
        four.silent.add(id(3));
        four.listening = Optional.of(new NodeInfo(id(5), new StorageId(77), 0, false));
        assertThat(add(four, 5)).isInstanceOf(MembershipResult.Accepted.class);

        FakeVoterConfiguration two = new FakeVoterConfiguration(2);
        two.silent.add(id(2));
        two.listening = Optional.of(new NodeInfo(id(3), new StorageId(77), 0, false));
        assertThat(add(two, 3)).isInstanceOf(MembershipResult.Accepted.class);

        FakeVoterConfiguration five = new FakeVoterConfiguration(5);
        five.silent.addAll(List.of(id(3), id(4), id(5)));
        five.listening = Optional.of(new NodeInfo(id(6), new StorageId(77), 0, false));
        assertRejected(add(five, 6), MembershipRejection.QUORUM_AT_RISK, "too few for a cluster of 6");
    }

    @Test
    void lastNodeCannotBeRemoved() {
        assertRejected(
                remove(new FakeVoterConfiguration(1), 1),
                MembershipRejection.QUORUM_AT_RISK,
                "node n1 is the last one");
    }

    @Test
    void movedNodeStaysTheSameVoter() {
        assertThat(move(three, 2, 8)).isInstanceOf(MembershipResult.Accepted.class);

        assertThat(three.rosterHolder.replicated().member(id(2)))
                .contains(new ClusterMember(id(2), StorageId.FIRST, api(8), raft(8), MemberState.MEMBER));
        assertThat(three.requests).isEmpty();
        assertThat(move(three, 2, 8)).isInstanceOf(MembershipResult.Accepted.class);
        assertThat(three.written).hasSize(1);
    }

    @Test
    void singleNodeMayMove() {
        assertThat(move(new FakeVoterConfiguration(1), 1, 8)).isInstanceOf(MembershipResult.Accepted.class);
    }

    @Test
    void unknownNodeIsReported() {
        assertRejected(remove(three, 7), MembershipRejection.UNKNOWN_NODE, "no node of this cluster has the id n7");
        assertRejected(move(three, 7, 8), MembershipRejection.UNKNOWN_NODE, "n7");
        assertRejected(
                outcome(callback -> membership(three).transferLeadership(id(1), Optional.of(id(7)), callback)),
                MembershipRejection.UNKNOWN_NODE,
                "no voter");
    }

    @Test
    void requesterOfAChangeIsRecorded() {
        three.listening = Optional.of(new NodeInfo(id(4), new StorageId(77), 0, false));
        ClusterMember fourth = new ClusterMember(id(4), new StorageId(77), api(4), raft(4), MemberState.JOINING);

        add(three, 4);
        remove(three, 4);

        assertThat(three.rosterHolder.history().history())
                .containsExactly(
                        new RecordedChange(
                                2, FakeVoterConfiguration.WALL, new NodeChange(NodeChange.Kind.ADDED, fourth, ALICE)),
                        new RecordedChange(
                                3,
                                FakeVoterConfiguration.WALL,
                                new NodeChange(NodeChange.Kind.REMOVED, fourth.withState(MemberState.LEAVING), ALICE)));
    }

    @Test
    void rejectedChangeIsNotRecorded() {
        remove(three, 7);

        assertThat(three.rosterHolder.history().history()).isEmpty();
    }

    @Test
    void leadershipIsTransferredToAReachableVoter() {
        three.silent.add(id(3));
        setNodeInfo(2, false);

        assertRejected(
                outcome(callback -> membership(three).transferLeadership(id(1), Optional.of(id(3)), callback)),
                MembershipRejection.NOT_REACHED,
                "node n3 is unreachable");
        assertThat(outcome(callback -> membership(three).transferLeadership(id(1), Optional.of(id(2)), callback)))
                .isInstanceOf(MembershipResult.Accepted.class);
        assertThat(outcome(callback -> membership(three).transferLeadership(id(1), Optional.empty(), callback)))
                .isInstanceOf(MembershipResult.Accepted.class);
        assertThat(three.requests)
                .containsExactly("ask " + raft(2), "hand over to n2", "ask " + raft(2), "hand over to n2");
    }

    @Test
    void leadershipIsTransferredToTheMostUpToDateNodeThatIsNotBeingDrained() {
        FakeVoterConfiguration five = new FakeVoterConfiguration(5);
        five.nodeInfos.put(raft(2), new NodeInfo(id(2), StorageId.FIRST, 90, true));
        five.nodeInfos.put(raft(3), new NodeInfo(id(3), StorageId.FIRST, 70, false));
        five.nodeInfos.put(raft(4), new NodeInfo(id(4), StorageId.FIRST, 80, false));
        five.nodeInfos.put(raft(5), new NodeInfo(id(5), StorageId.FIRST, 80, false));

        assertThat(outcome(callback -> membership(five).transferLeadership(id(1), Optional.empty(), callback)))
                .isInstanceOf(MembershipResult.Accepted.class);

        assertThat(five.requests).contains("hand over to n4").doesNotContain("ask " + raft(1));
    }

    @Test
    void leadershipStaysIfAllOthersAreDrainedOrUnreachable() {
        setNodeInfo(2, true);

        assertRejected(
                outcome(callback -> membership(three).transferLeadership(id(1), Optional.empty(), callback)),
                MembershipRejection.NOT_REACHED,
                "no other voter can lead: n2 is being drained, n3 does not respond");
        assertRejected(
                outcome(callback -> membership(three).transferLeadership(id(1), Optional.of(id(2)), callback)),
                MembershipRejection.DRAINED,
                "node n2 is being drained");
        assertRejected(
                outcome(callback -> membership(three).transferLeadership(id(1), Optional.of(id(3)), callback)),
                MembershipRejection.NOT_REACHED,
                "node n3 does not respond");
        assertRejected(
                outcome(callback -> membership(new FakeVoterConfiguration(1))
                        .transferLeadership(id(1), Optional.empty(), callback)),
                MembershipRejection.NOT_REACHED,
                "no other voter can lead: none is reachable");
        assertThat(three.requests).noneMatch(operation -> operation.startsWith("hand over"));
    }

    @Test
    void leadershipIsNotTransferredToALeavingNode() {
        setNodeInfo(2, false);
        three.rosterHolder.replicated(RosterHistory.of(three.rosterHolder
                .replicated()
                .with(FakeVoterConfiguration.member(2).withState(MemberState.LEAVING))));

        assertRejected(
                outcome(callback -> membership(three).transferLeadership(id(1), Optional.empty(), callback)),
                MembershipRejection.NOT_REACHED,
                "n3 does not respond");
    }

    @Test
    void transferToTheCurrentLeaderChangesNothing() {
        assertThat(outcome(callback -> membership(three).transferLeadership(id(1), Optional.of(id(1)), callback)))
                .isInstanceOf(MembershipResult.Accepted.class);
        assertThat(three.requests).isEmpty();
    }

    @Test
    void operatorCannotMakeAWitnessTheLeader() {
        three.nodeInfos.put(raft(2), NodeInfos.with(new NodeInfo(id(2), StorageId.FIRST, 9, false), WITNESS));

        assertThat(outcome(callback -> membership(three).transferLeadership(id(1), Optional.of(id(2)), callback)))
                .isEqualTo(new MembershipResult.Rejected(
                        MembershipRejection.WITNESS,
                        "node n2 is a witness and would transfer leadership away immediately"));
        assertThat(three.requests).doesNotContain("hand over to n2");
    }

    @Test
    void transferPassesOverAWitnessWithALongerLogAndRecordsTheChoice() {
        three.nodeInfos.put(raft(2), NodeInfos.with(new NodeInfo(id(2), StorageId.FIRST, 9, false), WITNESS));
        setNodeInfo(3, false);
        ClusterMembershipService service = membership(three);

        outcome(callback -> service.transferLeadership(id(1), Optional.empty(), callback));

        assertThat(three.requests).contains("hand over to n3");
        assertThat(service.leaderChoice())
                .contains(new NodeInfo.LeaderChoice(id(3), three.status().term() + 1));
    }

    @Test
    void drainedLeaderHandsOverToAWitnessIfNoOtherNodeResponds() {
        three.nodeInfos.put(raft(2), NodeInfos.with(new NodeInfo(id(2), StorageId.FIRST, 9, false), WITNESS));
        ClusterMembershipService service = membership(three);

        outcome(callback -> service.handOver(id(1), Optional.empty(), Optional.empty(), callback));

        assertThat(three.requests).contains("hand over to n2");
        assertThat(service.leaderChoice()).isEmpty();
    }

    @Test
    void drainedLeaderHandsOverToThePreferredSite() {
        setNodeInfo(2, false);
        three.nodeInfos.put(
                raft(3),
                NodeInfos.with(
                        new NodeInfo(id(3), StorageId.FIRST, 1, false),
                        new NodePlacement(SiteName.parse("ams"), false)));

        outcome(callback -> membership(three).handOver(id(1), Optional.empty(), SiteName.parse("ams"), callback));

        assertThat(three.requests).contains("hand over to n3");
    }

    @Test
    void nodeThatIsCatchingUpComesAfterAWitness() {
        three.nodeInfos.put(
                raft(2),
                NodeInfos.with(
                        new NodeInfo(id(2), StorageId.FIRST, 899, false),
                        new NodePlacement(SiteName.parse("ams"), false)));
        three.nodeInfos.put(raft(3), NodeInfos.with(new NodeInfo(id(3), StorageId.FIRST, 1_000, false), WITNESS));

        assertRejected(
                outcome(callback -> membership(three).transferLeadership(id(1), Optional.empty(), callback)),
                MembershipRejection.WITNESS,
                "; n2 is catching up");
        outcome(callback -> membership(three).handOver(id(1), Optional.empty(), SiteName.parse("ams"), callback));
        assertThat(three.requests).contains("hand over to n3").doesNotContain("hand over to n2");

        LeaderCandidates atShutdown = new LeaderCandidates(
                List.copyOf(three.rosterHolder.current().members().values()).subList(1, 3), all -> {});
        atShutdown.query(three, Runnable::run);
        assertThat(atShutdown.inPreferredOrder()).extracting(ClusterMember::id).containsExactly(id(3), id(2));
    }

    @Test
    void choiceOfThePresentLeaderIsRejectedIfThatCannotStay() {
        ClusterMembershipService service = membership(three);
        service.onChoiceOfLeader(() -> false);

        assertRejected(
                outcome(callback -> service.transferLeadership(id(1), Optional.of(id(1)), callback)),
                MembershipRejection.WITNESS,
                "node n1 is a witness");
    }

    @Test
    void drainedLeaderRetriesASecondAfterTheTransferHasTimedOut() {
        ManualTime time = new ManualTime();
        boolean[] draining = {false};
        PeerStatusTracker peers = new PeerStatusTracker(
                id(1),
                new FakeLinkOwner(),
                three.rosterHolder,
                three,
                () -> 0,
                new LogChecksumHistory(),
                why -> {},
                time);
        LeaderPlacement placement = new LeaderPlacement(
                id(1), NodePlacement.NONE, membership(three)::handOver, peers, () -> draining[0], three::status, time);
        setNodeInfo(2, false);

        placement.tick();
        assertThat(three.requests).isEmpty();

        draining[0] = true;
        placement.tick();
        placement.tick();
        assertThat(three.requests).containsOnlyOnce("hand over to n2");

        time.advance(Duration.ofMillis(1_599));
        placement.tick();
        assertThat(three.requests).containsOnlyOnce("hand over to n2");

        time.advance(Duration.ofMillis(1));
        placement.tick();
        assertThat(three.requests).filteredOn("hand over to n2"::equals).hasSize(2);

        time.advance(Duration.ofSeconds(2));
        three.role = LogStatus.RaftRole.FOLLOWER;
        placement.tick();
        assertThat(three.requests).filteredOn("hand over to n2"::equals).hasSize(2);
    }

    @Test
    void transferIsRejectedWhileANodeCatchesUpAndTheErrorSaysWhenToRetry() {
        three.listening = Optional.of(new NodeInfo(id(4), new StorageId(77), 0, false));
        add(three, 4);
        three.settled = false;

        assertRejected(
                outcome(callback -> membership(three).transferLeadership(id(1), Optional.empty(), callback)),
                MembershipRejection.NOT_NOW,
                "try again when node n4 has caught up and votes, or remove that node");
        three.settled = true;
        setNodeInfo(2, false);
        three.obstacle = Optional.of("Changing the configuration");
        assertRejected(
                outcome(callback -> membership(three).transferLeadership(id(1), Optional.empty(), callback)),
                MembershipRejection.NOT_NOW,
                "votes, or remove that node (Changing the configuration)");
    }

    @Test
    void nodeMayStopIfTheOthersAreAQuorum() {
        three.role = LogStatus.RaftRole.FOLLOWER;
        setNodeInfo(2, false);
        setNodeInfo(3, false);

        assertThat(checkSafeToStop(three)).isInstanceOf(MembershipResult.Accepted.class);
    }

    @Test
    void nodeMayNotStopIfOthersAreUnreachableDrainedOrReplaced() {
        setNodeInfo(2, false);
        assertRejected(
                checkSafeToStop(three),
                MembershipRejection.QUORUM_AT_RISK,
                "1 of 3 voters remain, which is not a quorum; n3 does not respond");

        setNodeInfo(3, true);
        assertRejected(checkSafeToStop(three), MembershipRejection.QUORUM_AT_RISK, "; n3 is being drained");

        three.nodeInfos.put(raft(3), new NodeInfo(id(3), new StorageId(99), 0, false));
        assertRejected(checkSafeToStop(three), MembershipRejection.QUORUM_AT_RISK, "; n3 was replaced by another node");

        assertRejected(
                checkSafeToStop(new FakeVoterConfiguration(1)),
                MembershipRejection.QUORUM_AT_RISK,
                "0 of 1 voters remain");
    }

    @Test
    void nodeWithoutAVoteMayStop() {
        FakeVoterConfiguration two = new FakeVoterConfiguration(2);

        assertThat(outcome(callback -> membership(two).checkSafeToStop(id(9), callback)))
                .isInstanceOf(MembershipResult.Accepted.class);
    }

    private void setNodeInfo(int number, boolean draining) {
        three.nodeInfos.put(raft(number), new NodeInfo(id(number), StorageId.FIRST, 7, draining));
    }

    private static MembershipResult checkSafeToStop(FakeVoterConfiguration voterConfiguration) {
        return outcome(callback -> membership(voterConfiguration).checkSafeToStop(id(1), callback));
    }

    @Test
    void followerNamesTheLeader() {
        three.role = LogStatus.RaftRole.FOLLOWER;

        assertRejected(add(three, 4), MembershipRejection.NOT_LEADER, "");
        assertRejected(remove(three, 1), MembershipRejection.NOT_LEADER, "");
        assertThat(three.written).isEmpty();
    }

    @Test
    void unknownOutcomeIsReported() {
        three.logCommandFailure = Optional.of(CommandFailure.OUTCOME_UNKNOWN);

        assertThat(remove(three, 1)).isEqualTo(new MembershipResult.Failed(CommandFailure.OUTCOME_UNKNOWN));
    }

    @Test
    void nothingChangesBeforeTheFirstRosterIsReplicated() {
        three.rosterHolder.replicated(RosterHistory.of(Roster.NONE));

        assertRejected(remove(three, 1), MembershipRejection.CHANGE_UNDER_WAY, "try again");
    }

    private static ClusterMembershipService membership(FakeVoterConfiguration voterConfiguration) {
        return new ClusterMembershipService(
                voterConfiguration.rosterHolder,
                voterConfiguration::replaceRoster,
                voterConfiguration,
                voterConfiguration::status,
                Runnable::run);
    }

    private static MembershipResult add(FakeVoterConfiguration voterConfiguration, int node) {
        return outcome(
                callback -> membership(voterConfiguration).addNode(id(node), api(node), raft(node), ALICE, callback));
    }

    private static MembershipResult remove(FakeVoterConfiguration voterConfiguration, int node) {
        return outcome(callback -> membership(voterConfiguration).removeNode(id(node), ALICE, callback));
    }

    private static MembershipResult move(FakeVoterConfiguration voterConfiguration, int node, int place) {
        return outcome(callback ->
                membership(voterConfiguration).moveNode(id(node), api(place), raft(place), ALICE, callback));
    }

    private static MembershipResult outcome(Consumer<Consumer<MembershipResult>> operation) {
        List<MembershipResult> membershipResults = new ArrayList<>();
        operation.accept(membershipResults::add);
        assertThat(membershipResults).hasSize(1);
        return membershipResults.get(0);
    }

    private static void assertRejected(MembershipResult membershipResult, MembershipRejection reason, String message) {
        assertThat(membershipResult).isInstanceOfSatisfying(MembershipResult.Rejected.class, rejected -> {
            assertThat(rejected.reason()).isEqualTo(reason);
            assertThat(rejected.message()).contains(message);
        });
    }
}
