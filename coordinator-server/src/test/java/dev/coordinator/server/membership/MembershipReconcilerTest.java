package dev.coordinator.server.membership;

import static dev.coordinator.server.membership.FakeVoterConfiguration.api;
import static dev.coordinator.server.membership.FakeVoterConfiguration.id;
import static dev.coordinator.server.membership.FakeVoterConfiguration.member;
import static dev.coordinator.server.membership.FakeVoterConfiguration.raft;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.coordinator.lease.Requester;
import dev.coordinator.server.Clocks;
import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.ClusterMember.MemberState;
import dev.coordinator.server.cluster.NodeChange;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.cluster.RosterHistory;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.membership.MembershipReconciler.ChangeProgress;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.ReplicatedLog.LogStatus;
import dev.coordinator.testing.ManualTime;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The leader's loop that brings the voters in line with the roster, also where an earlier leader stopped midway. */
final class MembershipReconcilerTest {

    private static final ClusterMember FOURTH =
            new ClusterMember(id(4), new StorageId(77), api(4), raft(4), MemberState.JOINING);

    private static final Duration SECOND = Duration.ofSeconds(1);

    private final ManualTime time = new ManualTime();
    private final FakeVoterConfiguration three = new FakeVoterConfiguration(3);
    private final MembershipReconciler membershipReconciler = new MembershipReconciler(
            id(1),
            three.rosterHolder,
            three::replaceRoster,
            three,
            three::status,
            Runnable::run,
            Clocks.overflowingAfter(SECOND, time));

    @Test
    void firstLeaderWritesTheConfiguredNodesToTheRoster() {
        three.rosterHolder.replicated(RosterHistory.of(Roster.NONE));

        membershipReconciler.tick();

        assertThat(three.rosterHolder.replicated()).isEqualTo(three.rosterHolder.seed());
        assertThat(three.requests).isEmpty();
    }

    @Test
    void joiningNodeBecomesAVoterAndThenAMember() {
        three.rosterHolder.replicated(
                RosterHistory.of(three.rosterHolder.replicated().with(FOURTH)));

        tick(2);

        assertThat(three.voters).containsEntry(id(4), new StorageId(77));
        assertThat(three.rosterHolder.replicated().member(id(4)).map(ClusterMember::state))
                .contains(MemberState.MEMBER);
        assertThat(three.requests).containsOnlyOnce("add n4");
    }

    @Test
    void joinCompletedByAnEarlierLeaderIsOnlyRecorded() {
        three.rosterHolder.replicated(
                RosterHistory.of(three.rosterHolder.replicated().with(FOURTH)));
        three.voters.put(id(4), FOURTH.storageId());

        tick(1);

        assertThat(three.rosterHolder.replicated().member(id(4)).map(ClusterMember::state))
                .contains(MemberState.MEMBER);
        assertThat(three.requests).doesNotContain("add n4");
    }

    @Test
    void failedStepIsReportedAndRetriedAfterASecond() {
        three.rosterHolder.replicated(
                RosterHistory.of(three.rosterHolder.replicated().with(FOURTH)));
        three.obstacle = Optional.of("Peer n4:77 failed to catch up.");
        membershipReconciler.tick();
        assertThat(membershipReconciler.progress().map(ChangeProgress::lastError))
                .contains("Peer n4:77 failed to catch up.");

        tick(3);
        assertThat(three.requests).containsOnlyOnce("add n4");

        time.advance(SECOND);
        three.obstacle = Optional.empty();
        tick(2);

        assertThat(three.rosterHolder.replicated().memberInTransition()).isEmpty();
        assertThat(membershipReconciler.progress()).isEmpty();
    }

    @Test
    void completedChangeIsRecordedWithoutARequester() {
        three.rosterHolder.replicated(
                RosterHistory.of(three.rosterHolder.replicated().with(FOURTH)));

        tick(2);
        three.rosterHolder.replicated(new RosterHistory(
                three.rosterHolder.replicated().with(FOURTH.withState(MemberState.LEAVING)),
                three.rosterHolder.history().history()));
        tick(2);

        assertThat(three.rosterHolder.history().history())
                .extracting(
                        recorded -> recorded.change().kind(),
                        recorded -> recorded.change().requester())
                .containsExactly(
                        tuple(NodeChange.Kind.JOINED, Requester.NONE), tuple(NodeChange.Kind.LEFT, Requester.NONE));
    }

    @Test
    void leavingNodeLosesItsVoteAndIsThenRemoved() {
        three.rosterHolder.replicated(
                RosterHistory.of(three.rosterHolder.replicated().with(member(2).withState(MemberState.LEAVING))));

        tick(2);

        assertThat(three.voters).containsOnlyKeys(id(1), id(3));
        assertThat(three.rosterHolder.replicated().members()).containsOnlyKeys(id(1), id(3));
    }

    @Test
    void leavingLeaderTransfersLeadershipFirst() {
        three.rosterHolder.replicated(
                RosterHistory.of(three.rosterHolder.replicated().with(member(1).withState(MemberState.LEAVING))));

        three.nodeInfos.put(raft(2), new NodeInfo(id(2), StorageId.FIRST, 9, true));
        three.nodeInfos.put(raft(3), new NodeInfo(id(3), StorageId.FIRST, 8, false));

        tick(1);

        assertThat(three.requests).containsExactly("ask " + raft(2), "ask " + raft(3), "hand over to n3");
        assertThat(three.voters).containsKey(id(1));
    }

    @Test
    void leavingLeaderReportsWhyItCannotTransferLeadership() {
        three.rosterHolder.replicated(
                RosterHistory.of(three.rosterHolder.replicated().with(member(1).withState(MemberState.LEAVING))));
        three.nodeInfos.put(raft(2), new NodeInfo(id(2), StorageId.FIRST, 9, true));

        tick(1);

        assertThat(three.requests).noneMatch(operation -> operation.startsWith("hand over"));
        assertThat(membershipReconciler.progress())
                .contains(new ChangeProgress(
                        id(1), 0, "no other voter can lead: n2 is being drained, n3 does not respond"));
    }

    @Test
    void nodeWithANewFolderIsNotTheSameVoter() {
        ClusterMember wiped = new ClusterMember(id(2), new StorageId(99), api(2), raft(2), MemberState.LEAVING);
        three.rosterHolder.replicated(
                RosterHistory.of(three.rosterHolder.replicated().with(wiped)));

        tick(1);

        assertThat(three.requests).isEmpty();
        assertThat(three.rosterHolder.replicated().members()).doesNotContainKey(id(2));
        assertThat(three.voters).containsEntry(id(2), StorageId.FIRST);
    }

    @Test
    void progressOfAJoiningNodeIsRequestedFromIt() {
        three.rosterHolder.replicated(
                RosterHistory.of(three.rosterHolder.replicated().with(FOURTH)));
        three.settled = false;
        three.listening = Optional.of(new NodeInfo(id(4), FOURTH.storageId(), 120, false));

        membershipReconciler.tick();
        assertThat(membershipReconciler.progress()).contains(new ChangeProgress(id(4), 120, ""));

        time.advance(SECOND);
        three.listening = Optional.empty();
        membershipReconciler.tick();
        assertThat(membershipReconciler.progress())
                .contains(new ChangeProgress(id(4), 120, "it does not respond at 10.0.0.4:7401"));

        time.advance(SECOND);
        three.listening = Optional.of(new NodeInfo(id(4), new StorageId(5), 0, false));
        membershipReconciler.tick();
        assertThat(membershipReconciler.progress().orElseThrow().lastError()).contains("another data directory");
    }

    @Test
    void nothingIsDoneOnFollowersOrWhileTheVotersAreChanging() {
        three.rosterHolder.replicated(
                RosterHistory.of(three.rosterHolder.replicated().with(FOURTH)));
        three.settled = false;
        tick(2);
        three.settled = true;
        three.role = LogStatus.RaftRole.FOLLOWER;
        tick(2);

        assertThat(three.requests).doesNotContain("add n4");
        assertThat(three.written).isEmpty();
    }

    @Test
    void failedRosterWriteIsRetried() {
        three.rosterHolder.replicated(RosterHistory.of(Roster.NONE));
        three.logCommandFailure = Optional.of(CommandFailure.NO_LEADER);
        membershipReconciler.tick();
        assertThat(three.rosterHolder.replicated()).isEqualTo(Roster.NONE);

        three.logCommandFailure = Optional.empty();
        time.advance(SECOND);
        membershipReconciler.tick();

        assertThat(three.rosterHolder.replicated()).isEqualTo(three.rosterHolder.seed());
    }

    private void tick(int times) {
        for (int i = 0; i < times; i++) {
            membershipReconciler.tick();
        }
    }
}
