package dev.coordinator.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.Trigger;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.IncarnationId;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.RenewalHandle;
import dev.coordinator.lease.TestCommands;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.CommandSubmitter.QuotaKey;
import dev.coordinator.server.replication.codec.LogEntryCodec;
import dev.coordinator.server.replication.codec.PeerMessage;
import dev.coordinator.server.replication.codec.PeerMessageCodec;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Renewals that aren't urgent are delayed and batched. */
final class DelayedRenewalsTest {

    private static final Command RENEWAL = new Command.Renewal(new RenewalHandle(1), 1, ReportedEpoch.UNSPECIFIED);

    private static final Urgency ROUTINE = Urgency.routine(new PoolName("orders"));

    private final PipelineFixture leader = PipelineFixture.leading();
    private final PipelineFixture follower = PipelineFixture.following();

    @Test
    void delayedRenewalsWaitForATenthOfASecond() {
        List<RecordingCommandCallback> callbacks = List.of(submitDelayed(leader), submitDelayed(leader));
        assertThat(leader.log.waiting()).isZero();

        leader.pass(100);

        assertThat(commands()).containsExactly(2);
        leader.log.commitAll(leader.replica);
        assertThat(callbacks).allSatisfy(callback -> assertThat(callback.calls).hasSize(1));
    }

    @Test
    void delayedRenewalsJoinTheNextUrgentBatch() {
        submitDelayed(leader);
        leader.submit(RENEWAL);
        assertThat(commands()).containsExactly(2);

        submitDelayed(leader);
        leader.log.commit(leader.replica);
        assertThat(leader.log.waiting()).isZero();
        leader.commandPipeline.appendTick();

        assertThat(commands()).containsExactly(1);
    }

    @Test
    void withoutALeaderTheyFailWhenTheirWaitEnds() {
        RecordingCommandCallback callback = submitDelayed(follower);
        assertThat(callback.calls).isEmpty();

        follower.pass(100);
        follower.callbackExecutor.drain();

        assertThat(callback.calls).containsExactly(CommandFailure.NO_LEADER);
    }

    @Test
    void forwardedDelayedRenewalsAlsoWaitOnTheLeader() {
        follower.log.follows("a", 1);
        submitDelayed(follower);
        assertThat(follower.peers.sent).isEmpty();
        follower.pass(100);
        byte[] unhurried = follower.peers.sent.getLast().request;

        leader.peers.ask(unhurried);
        assertThat(leader.log.waiting()).isZero();
        leader.pass(100);

        assertThat(commands()).containsExactly(1);
    }

    @Test
    void urgentCommandDoesNotWaitForForwardedDelayedOnes() {
        follower.log.follows("a", 1);
        submitDelayed(follower);
        follower.pass(100);

        follower.submit(RENEWAL);

        assertThat(follower.peers.sent).hasSize(2);
    }

    @Test
    void batchWithAnUrgentCommandIsForwardedAsUrgent() {
        follower.log.follows("a", 1);
        submitDelayed(follower);
        follower.submit(RENEWAL);

        PeerMessage sent = PeerMessageCodec.decode(follower.peers.sent.getLast().request);

        assertThat(sent).isEqualTo(new PeerMessage.Forward(List.of(RENEWAL, RENEWAL), true));
    }

    @Test
    void noTimerRunsWhileNothingWaits() {
        leader.submit(RENEWAL);
        assertThat(leader.timer.pending()).isZero();

        submit(leader, ROUTINE);
        leader.pass(500);

        assertThat(leader.timer.pending()).isZero();
    }

    @Test
    void routineRenewalsOfAllNodesShareTwoCommitsASecond() {
        follower.log.follows("a", 1);
        int before = leader.log.committed().size();

        for (int millis = 0; millis < 10_000; millis++) {
            if (millis % 7 == 0) {
                submit(leader, ROUTINE);
                submit(follower, ROUTINE);
            }
            passOnBoth();
        }

        assertThat(leader.log.committed().size() - before).isEqualTo(20);
    }

    /** Whenever it arrives, and however the clocks of the nodes differ. */
    @Test
    void noRoutineRenewalWaitsLongerThanGuaranteeSixAllowsFor() {
        follower.log.follows("a", 1);
        SplittableRandom random = new SplittableRandom(1);
        int longest = 0;
        for (int renewal = 0; renewal < 300; renewal++) {
            follower.time.setWallClock(leader.time.instant().plusMillis(random.nextInt(-5_000, 5_000)));
            int before = leader.log.committed().size();
            submit(follower, ROUTINE);
            int waited = 0;
            for (; leader.log.committed().size() == before && waited < 5_000; waited++) {
                passOnBoth();
            }
            longest = Math.max(longest, waited);
        }

        assertThat((long) longest).isBetween(500L, Urgency.LONGEST_WAIT.toMillis());
    }

    @Test
    void checkInThatMayNotWaitAsLongTakesRoutineRenewalsAlong() {
        submit(leader, ROUTINE);
        submitDelayed(leader);

        leader.pass(100);

        assertThat(commands()).containsExactly(2);
    }

    @Test
    void changeOfItsPoolEndsTheWaitOfARoutineRenewalOnTheLeader() {
        for (String pool : List.of("other", "orders")) {
            leader.submit(PipelineFixture.checkIn(pool, "a"));
            leader.submit(PipelineFixture.checkIn(pool, "b"));
            leader.log.commitAll(leader.replica);
        }
        leader.pass(4_000);
        leader.submit(TestCommands.leave(new PoolName("other"), new InstanceId("a"), IncarnationId.BARE, 0));
        leader.pass((int) HeldHandovers.RESPONSE_TIME.toMillis());
        submit(leader, ROUTINE);
        leader.log.commit(leader.replica);
        assertThat(commands()).isEmpty();

        leader.submit(TestCommands.leave(new PoolName("orders"), new InstanceId("a"), IncarnationId.BARE, 0));
        leader.log.commitAll(leader.replica); // It takes the first renewal along.
        leader.pass((int) HeldHandovers.RESPONSE_TIME.toMillis());
        submit(leader, ROUTINE);
        leader.log.commit(leader.replica);

        assertThat(commands()).containsExactly(1);
    }

    @Test
    void announcedChangeOfItsPoolEndsTheWaitOfARoutineRenewalOnAFollower() {
        follower.log.follows("a", 1);
        submit(follower, ROUTINE);

        follower.peers.ask(announcementFor("other"));
        assertThat(follower.peers.sent).isEmpty();
        follower.peers.ask(announcementFor("orders"));

        assertThat(PeerMessageCodec.decode(follower.peers.sent.getLast().request))
                .isEqualTo(new PeerMessage.Forward(List.of(RENEWAL), true));
    }

    @Test
    void noRenewalIsRoutineJustAfterAChangeOfItsPool() {
        follower.log.follows("a", 1);
        follower.peers.ask(announcementFor("orders"));
        follower.pass(2_000);

        submit(follower, ROUTINE);
        follower.pass(100);
        assertThat(follower.peers.sent).hasSize(1);

        follower.pass(1_900);
        submit(follower, ROUTINE);
        follower.pass(100);
        assertThat(follower.peers.sent).hasSize(1);
    }

    @Test
    void successorThatIsDesignatedBetweenTwoLongPollsDoesNotWait() {
        follower.log.follows("a", 1);
        follower.peers.ask(announcementFor("orders"));
        follower.pass(1_000);

        submitLongPoll(follower, "c");
        assertThat(follower.peers.sent).isEmpty();
        submitLongPoll(follower, "b");

        assertThat(follower.peers.sent).hasSize(1);
    }

    @Test
    void designationEndsTheWaitOfTheSuccessorsCheckInOnly() {
        follower.log.follows("a", 1);
        submitLongPoll(follower, "c");
        follower.peers.ask(announcementFor("orders"));
        assertThat(follower.peers.sent).isEmpty();

        PipelineFixture other = PipelineFixture.following();
        other.log.follows("a", 1);
        submitLongPoll(other, "b");
        other.peers.ask(announcementFor("orders"));

        assertThat(other.peers.sent).hasSize(1);
    }

    @Test
    void longPollOfASuccessorEndsTheWaitOfAHandoverAndWaitsAgainAfterTheGrant() {
        leader.submit(PipelineFixture.checkIn("orders", "a"));
        leader.submit(PipelineFixture.checkIn("orders", "b"));
        leader.log.commitAll(leader.replica);
        leader.submit(TestCommands.leave(new PoolName("orders"), new InstanceId("a"), IncarnationId.BARE, 0));

        submitLongPoll(leader, "b");
        assertThat(commands()).containsExactly(2);
        leader.log.commitAll(leader.replica);
        submitLongPoll(leader, "b");

        assertThat(commands()).isEmpty();
    }

    private static void submitLongPoll(PipelineFixture node, String instance) {
        node.commandPipeline.submit(
                new QuotaKey("a caller"),
                PipelineFixture.checkIn("orders", instance),
                Urgency.SOON,
                new RecordingCommandCallback());
    }

    @Test
    void withoutALeaderARoutineRenewalFailsAsSoonAsAnyOther() {
        RecordingCommandCallback callback = submit(follower, ROUTINE);

        follower.pass(100);
        follower.callbackExecutor.drain();

        assertThat(callback.calls).containsExactly(CommandFailure.NO_LEADER);
    }

    private static byte[] announcementFor(String pool) {
        Change designation = new Change(
                new PoolName(pool),
                Change.ChangeKind.DESIGNATED,
                Trigger.NONE,
                Optional.empty(),
                Optional.of(new InstanceId("b")),
                0,
                0,
                List.of());
        return PeerMessageCodec.encode(new PeerMessage.Announcement(9, List.of(designation)));
    }

    /** Lets one millisecond pass. Forwarded batches arrive at once, and entries are committed at once. */
    private void passOnBoth() {
        leader.pass(1);
        follower.pass(1);
        follower.peers.sent.forEach(forwarded -> leader.peers.ask(forwarded.request));
        follower.peers.sent.clear();
        leader.log.commitAll(leader.replica);
    }

    private static RecordingCommandCallback submitDelayed(PipelineFixture pipelineFixture) {
        return submit(pipelineFixture, Urgency.SOON);
    }

    private static RecordingCommandCallback submit(PipelineFixture pipelineFixture, Urgency urgency) {
        RecordingCommandCallback callback = new RecordingCommandCallback();
        pipelineFixture.commandPipeline.submit(new QuotaKey("a caller"), RENEWAL, urgency, callback);
        return callback;
    }

    private List<Integer> commands() {
        return leader.log.entries().stream()
                .map(entry -> LogEntryCodec.decode(entry).commands().size())
                .toList();
    }
}
