package dev.coordinator.server.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.coordinator.lease.Command;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.InstanceAttributes;
import dev.coordinator.lease.InstanceAttributes.Info;
import dev.coordinator.lease.RulesVersion;
import dev.coordinator.lease.WorkFacts;
import dev.coordinator.server.outbox.DeliveryProgressUpdate;
import dev.coordinator.server.replication.CommandSubmitter.CommandCallback;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.CommandSubmitter.QuotaKey;
import dev.coordinator.server.replication.LeaderRoute.InFlightBatches;
import dev.coordinator.server.replication.ReplicatedLog.AppendFailure;
import dev.coordinator.server.replication.ReplicatedLog.LogStatus;
import dev.coordinator.server.replication.ReplicatedLog.Term;
import dev.coordinator.server.replication.codec.LogEntryCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Command pipeline of the leader: commands are batched, stamped in order and appended, and each is completed exactly
 * once.
 */
final class CommandPipelineTest {

    @Test
    void firstEntryOfANewClusterChoosesTheNewestRules() {
        PipelineFixture pipelineFixture = PipelineFixture.following();

        pipelineFixture.replica.leadershipGained(new Term(3));

        assertThat(pipelineFixture.log.waiting()).isOne();
        FakeLog.Appended first = pipelineFixture.log.take();
        assertThat(first.term).isEqualTo(new Term(3));
        assertThat(LogEntryCodec.decode(first.entry).commands())
                .containsExactly(new Command.RaiseRules(RulesVersion.of(RulesVersion.latestNumber())));
        assertThat(pipelineFixture.timestampOf(first.entry)).isZero();
    }

    @Test
    void firstEntryOfALaterLeaderIsATick() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        pipelineFixture.replica.leadershipLost();

        pipelineFixture.replica.leadershipGained(new Term(3));

        assertThat(commands(pipelineFixture)).containsExactly(0);
    }

    @Test
    void idleNodeAppendsACommandAtOnce() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();

        RecordingCommandCallback callback = pipelineFixture.barrier();

        assertThat(commands(pipelineFixture)).containsExactly(1);
        pipelineFixture.log.commit(pipelineFixture.replica);
        assertThat(callback.calls).containsExactly(CommandResult.BARRIER_PASSED);
    }

    @Test
    void commandsAreBatchedWhileTheWindowIsFull() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        List<RecordingCommandCallback> first = pipelineFixture.fillWindow();
        List<RecordingCommandCallback> more = List.of(pipelineFixture.barrier(), pipelineFixture.barrier());

        assertThat(commands(pipelineFixture)).containsExactly(1);
        pipelineFixture.log.commit(pipelineFixture.replica);
        assertThat(commands(pipelineFixture)).containsExactly(3);
        pipelineFixture.log.commitAll(pipelineFixture.replica);

        first.forEach(each -> assertThat(each.calls).containsExactly(CommandResult.BARRIER_PASSED));
        more.forEach(each -> assertThat(each.calls).containsExactly(CommandResult.BARRIER_PASSED));
    }

    @Test
    void overASlowLinkACommandDoesNotWaitForThePreviousCommit() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        pipelineFixture.commandPipeline.followLinks(Duration.ofMillis(300));
        List<RecordingCommandCallback> callbacks = new ArrayList<>();

        for (int i = 0; i < CommandPipeline.MAX_IN_FLIGHT_OVER_SLOW_LINKS + 2; i++) {
            callbacks.add(pipelineFixture.barrier());
        }

        assertThat(commands(pipelineFixture)).containsExactly(1, 1, 1, 1);
        pipelineFixture.log.commit(pipelineFixture.replica);
        assertThat(commands(pipelineFixture)).containsExactly(1, 1, 1, 2);
        pipelineFixture.log.commitAll(pipelineFixture.replica);
        callbacks.forEach(each -> assertThat(each.calls).containsExactly(CommandResult.BARRIER_PASSED));
    }

    @Test
    void nextBatchIsInFlightBeforeTheCallbacksOfThisOneRun() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        List<Integer> inFlight = new ArrayList<>();
        pipelineFixture.submit(new Command.Barrier(), new Then(() -> inFlight.add(pipelineFixture.log.waiting())));
        for (int i = 0; i < CommandPipeline.MAX_IN_FLIGHT_BATCHES; i++) {
            pipelineFixture.barrier();
        }

        pipelineFixture.log.commit(pipelineFixture.replica);

        assertThat(inFlight).containsExactly(CommandPipeline.MAX_IN_FLIGHT_BATCHES);
    }

    @Test
    void batchIsStampedWhenItIsClosedAndNotWhenItsCommandsArrived() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        pipelineFixture.fillWindow();
        pipelineFixture.time.advance(Duration.ofMillis(400));
        assertThat(pipelineFixture.log.entries().stream().map(pipelineFixture::timestampOf))
                .containsOnly(0L);

        pipelineFixture.log.commit(pipelineFixture.replica);

        assertThat(pipelineFixture.log.entries().stream().map(pipelineFixture::timestampOf))
                .containsExactly(400L);
    }

    @Test
    void stampsNeverDecreaseInAppendOrder() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        for (int round = 0; round < 200; round++) {
            pipelineFixture.barrier();
            pipelineFixture.time.advance(Duration.ofMillis(round % 7 == 0 ? 3_000 : 1));
            if (round % 3 == 0) {
                pipelineFixture.log.commit(pipelineFixture.replica);
            }
        }
        pipelineFixture.log.commitAll(pipelineFixture.replica);

        assertThat(pipelineFixture.log.committed().stream().map(pipelineFixture::timestampOf))
                .isSorted();
    }

    @Test
    void commandsPerBatchAreLimited() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        pipelineFixture.fillWindow();
        for (int i = 0; i < CommandQueue.MAX_BATCH_COMMANDS + 10; i++) {
            pipelineFixture.submit(PipelineFixture.renewal(ReportedEpoch.UNSPECIFIED));
        }

        pipelineFixture.log.commit(pipelineFixture.replica);
        assertThat(commands(pipelineFixture)).containsExactly(CommandQueue.MAX_BATCH_COMMANDS);
        pipelineFixture.log.commit(pipelineFixture.replica);
        assertThat(commands(pipelineFixture)).containsExactly(11);
    }

    @Test
    void bytesPerBatchAreLimited() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        pipelineFixture.fillWindow();
        int size = CommandQueue.MAX_BATCH_BYTES / 4;
        for (int i = 0; i < 9; i++) {
            pipelineFixture.submit(withAttributes(new InstanceAttributes(
                    true, "", 0, "", new TreeMap<>(), Info.of(new byte[size]), 0, WorkFacts.NONE)));
        }

        pipelineFixture.log.commitAll(pipelineFixture.replica);

        assertThat(pipelineFixture.log.committed()).hasSizeBetween(5, 6);
        pipelineFixture
                .log
                .committed()
                .forEach(entry -> assertThat(entry.length).isLessThan(CommandQueue.MAX_BATCH_BYTES + 2 * size));
    }

    @Test
    void appendFailureFailsEveryCommandOfTheBatch() {
        assertFailure(AppendFailure.NOT_LEADER, CommandFailure.NO_LEADER);
        assertFailure(AppendFailure.BUSY, CommandFailure.OVERLOADED);
        assertFailure(AppendFailure.OUTCOME_UNKNOWN, CommandFailure.OUTCOME_UNKNOWN);
    }

    private static void assertFailure(AppendFailure failure, CommandFailure expected) {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        RecordingCommandCallback callback = pipelineFixture.barrier();

        pipelineFixture.log.fail(failure);
        pipelineFixture.callbackExecutor.drain();

        assertThat(callback.calls).containsExactly(expected);
        assertThat(pipelineFixture.log.waiting()).isZero();
    }

    @Test
    void failedBatchFreesItsPlaceInTheWindow() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        List<RecordingCommandCallback> callbacks = pipelineFixture.fillWindow();

        pipelineFixture.log.fail(AppendFailure.BUSY);
        pipelineFixture.callbackExecutor.drain();

        assertThat(callbacks.get(0).calls).containsExactly(CommandFailure.OVERLOADED);
        assertThat(commands(pipelineFixture)).containsExactly(1);
    }

    @Test
    void withoutALeaderACommandFailsAtOnce() {
        PipelineFixture pipelineFixture = PipelineFixture.following();

        RecordingCommandCallback callback = pipelineFixture.barrier();
        pipelineFixture.callbackExecutor.drain();

        assertThat(callback.calls).containsExactly(CommandFailure.NO_LEADER);
        assertThat(CommandFailure.NO_LEADER.isRetrySafe()).isTrue();
    }

    @Test
    void newLeaderRejectsCommandsUntilItHasAppliedItsLog() {
        PipelineFixture pipelineFixture = PipelineFixture.following();
        pipelineFixture.log.is(LogStatus.RaftRole.LEADER);

        RecordingCommandCallback callback = pipelineFixture.barrier();
        pipelineFixture.callbackExecutor.drain();

        assertThat(callback.calls).containsExactly(CommandFailure.NO_LEADER);
        assertThat(pipelineFixture.log.waiting()).isZero();
    }

    @Test
    void lostLeadershipFailsWaitingCommandsButNotBatchesInFlight() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        List<RecordingCommandCallback> callbacks = pipelineFixture.fillWindow();

        pipelineFixture.log.is(LogStatus.RaftRole.CANDIDATE);
        pipelineFixture.replica.leadershipLost();
        pipelineFixture.callbackExecutor.drain();

        assertThat(callbacks.get(CommandPipeline.MAX_IN_FLIGHT_BATCHES).calls)
                .containsExactly(CommandFailure.NO_LEADER);
        assertThat(callbacks.get(0).calls).isEmpty();
        pipelineFixture.log.commit(pipelineFixture.replica);
        assertThat(callbacks.get(0).calls).containsExactly(CommandResult.BARRIER_PASSED);
        assertThat(pipelineFixture.log.waiting()).isZero();
    }

    @Test
    void lostLeadershipForwardsWaitingCommandsToTheNextLeader() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        pipelineFixture.fillWindow();

        pipelineFixture.log.follows("other", 2);
        pipelineFixture.replica.leadershipLost();

        assertThat(pipelineFixture.peers.sent).hasSize(1);
        assertThat(FakePeers.commandsIn(pipelineFixture.peers.sent.remove().request))
                .hasSize(1);
    }

    @Test
    void newLeadershipIsNotDelayedByBatchesOfTheLast() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        pipelineFixture.fillWindow();
        pipelineFixture.log.is(LogStatus.RaftRole.CANDIDATE);
        pipelineFixture.replica.leadershipLost();

        pipelineFixture.replica.leadershipGained(new Term(2));
        pipelineFixture.barrier();

        assertThat(pipelineFixture.log.waiting()).isEqualTo(CommandPipeline.MAX_IN_FLIGHT_BATCHES + 2);
        pipelineFixture.log.commitAll(pipelineFixture.replica);
        assertThat(pipelineFixture.log.waiting()).isZero();
    }

    /** A transfer of leadership that times out leaves the node leading in the same term as before. */
    @Test
    void timeAdvancesAfterLeadershipIsResumedInTheSameTerm() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        List<RecordingCommandCallback> callbacks = pipelineFixture.fillWindow();
        pipelineFixture.log.is(LogStatus.RaftRole.CANDIDATE);
        pipelineFixture.replica.leadershipLost();

        pipelineFixture.replica.leadershipGained(new Term(1));
        pipelineFixture.log.commitAll(pipelineFixture.replica);

        assertThat(callbacks.get(0).calls).containsExactly(CommandResult.BARRIER_PASSED);
        pipelineFixture.commandPipeline.appendTick();
        assertThat(commands(pipelineFixture)).containsExactly(0);
    }

    /**
     * The clock of the resumed leadership begins with the time applied until then, and entries with later stamps
     * follow.
     */
    @Test
    void entriesFromBeforeAFailedTransferLoseNoTime() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        pipelineFixture.time.advance(Duration.ofMillis(900));
        pipelineFixture.barrier();
        pipelineFixture.log.is(LogStatus.RaftRole.CANDIDATE);
        pipelineFixture.replica.leadershipLost();
        pipelineFixture.replica.leadershipGained(new Term(1));
        pipelineFixture.log.commitAll(pipelineFixture.replica);
        pipelineFixture.time.advance(Duration.ofMillis(50));

        pipelineFixture.commandPipeline.appendTick();

        assertThat(pipelineFixture.log.entries().stream().map(pipelineFixture::timestampOf))
                .containsExactly(950L);
    }

    @Test
    void nodeStopsIfTheLogLosesTheCallbackOfABatch() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        RecordingCommandCallback lost = pipelineFixture.barrier();
        pipelineFixture.log.take();
        tick(pipelineFixture, InFlightBatches.OVERDUE_CHECKS - 1);
        assertThat(pipelineFixture.log.waiting()).isZero();

        tick(pipelineFixture, 1);

        assertThat(commands(pipelineFixture)).as("one entry to detect it").containsExactly(0);
        assertThatIllegalStateException()
                .isThrownBy(() -> pipelineFixture.log.commit(pipelineFixture.replica))
                .withMessageContaining("lost the callback");
        assertThat(lost.calls).isEmpty();
    }

    @Test
    void slowQuorumIsNotTakenForALostCallback() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        RecordingCommandCallback slow = pipelineFixture.barrier();
        RecordingCommandCallback queued = pipelineFixture.barrier();

        tick(pipelineFixture, 3 * InFlightBatches.OVERDUE_CHECKS);
        assertThat(commands(pipelineFixture)).containsExactly(1, 0, 0, 0);
        pipelineFixture.log.commitAll(pipelineFixture.replica);

        assertThat(slow.calls).containsExactly(CommandResult.BARRIER_PASSED);
        assertThat(queued.calls).containsExactly(CommandResult.BARRIER_PASSED);
    }

    /** Its callbacks run on a thread that may be busy. */
    @Test
    void batchRejectedByTheLogIsNotTakenForLost() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        pipelineFixture.barrier();
        tick(pipelineFixture, InFlightBatches.OVERDUE_CHECKS);
        pipelineFixture.log.fail(AppendFailure.BUSY);

        pipelineFixture.log.commitAll(pipelineFixture.replica);

        pipelineFixture.callbackExecutor.drain();
        pipelineFixture.commandPipeline.appendTick();
        assertThat(commands(pipelineFixture)).containsExactly(0);
    }

    private static void tick(PipelineFixture pipelineFixture, int times) {
        for (int i = 0; i < times; i++) {
            pipelineFixture.commandPipeline.tick();
        }
    }

    @Test
    void resumedLeadershipIsNotDelayedByABatchThatFailedInTheSameTerm() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        pipelineFixture.fillWindow();
        pipelineFixture.log.is(LogStatus.RaftRole.CANDIDATE);
        pipelineFixture.replica.leadershipLost();

        pipelineFixture.replica.leadershipGained(new Term(1));
        pipelineFixture.log.fail(AppendFailure.BUSY);
        pipelineFixture.callbackExecutor.drain();
        pipelineFixture.log.commitAll(pipelineFixture.replica);

        pipelineFixture.commandPipeline.appendTick();
        assertThat(commands(pipelineFixture)).containsExactly(0);
        pipelineFixture.log.commitAll(pipelineFixture.replica);
        pipelineFixture.fillWindow();
        assertThat(commands(pipelineFixture)).containsExactly(1);
    }

    @Test
    void leadershipGainedBeforeTheConnectionTakesEffectWithIt() {
        PipelineFixture pipelineFixture = new PipelineFixture(PipelineFixture.PLENTY);
        pipelineFixture.replica.leadershipGained(new Term(1));
        pipelineFixture.time.advance(Duration.ofMillis(100));
        RecordingCommandCallback early = pipelineFixture.barrier();

        pipelineFixture.commandPipeline.connect(pipelineFixture.log, pipelineFixture.peers, pipelineFixture);

        assertThat(pipelineFixture.log.waiting()).isPositive();
        assertThat(pipelineFixture.log.entries().stream().map(pipelineFixture::timestampOf))
                .containsOnly(100L);
        pipelineFixture.log.commitAll(pipelineFixture.replica);
        assertThat(early.calls).containsExactly(CommandResult.BARRIER_PASSED);
    }

    @Test
    void commitOfAChangeIsPublishedByATickWhenNothingElseFollows() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        pipelineFixture.submit(PipelineFixture.checkIn("p", "a"));

        pipelineFixture.log.commit(pipelineFixture.replica);

        assertThat(pipelineFixture.changes).isNotEmpty();
        assertThat(commands(pipelineFixture)).containsExactly(0);
        pipelineFixture.log.commit(pipelineFixture.replica);
        assertThat(pipelineFixture.log.waiting()).isZero();
    }

    @Test
    void callerGetsItsResultBeforeTheTickThatPublishesItsChange() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        List<Integer> entriesInFlightAtResult = new ArrayList<>();
        pipelineFixture.commandPipeline.submit(
                QuotaKey.LEADER, PipelineFixture.checkIn("p", "a"), Urgency.NOW, new CommandCallback() {
                    @Override
                    public void completed(long logIndex, CommandResult commandResult) {
                        entriesInFlightAtResult.add(pipelineFixture.log.waiting());
                    }

                    @Override
                    public void failed(CommandFailure failure) {}
                });

        pipelineFixture.log.commit(pipelineFixture.replica);

        assertThat(entriesInFlightAtResult).containsExactly(0);
        assertThat(commands(pipelineFixture)).containsExactly(0);
    }

    /** The second entry was sent before the first was committed, so it couldn't have published that commit. */
    @Test
    void commitOfAChangeIsPublishedWhenTheLastEntryInFlightFails() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        pipelineFixture.submit(PipelineFixture.checkIn("p", "a"));
        pipelineFixture.commandPipeline.proposeDeliveryProgress(DeliveryProgressUpdate.NONE);
        pipelineFixture.log.commit(pipelineFixture.replica);

        pipelineFixture.log.fail(AppendFailure.BUSY);
        pipelineFixture.callbackExecutor.drain();

        assertThat(commands(pipelineFixture)).containsExactly(0);
    }

    @Test
    void noExtraTickIsAppendedWhenAnotherEntryFollowsAnyway() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        pipelineFixture.submit(PipelineFixture.checkIn("p", "a"));
        for (int i = 0; i < CommandPipeline.MAX_IN_FLIGHT_BATCHES; i++) {
            pipelineFixture.submit(PipelineFixture.renewal(ReportedEpoch.UNSPECIFIED));
        }
        int before = pipelineFixture.log.committed().size();

        pipelineFixture.log.commitAll(pipelineFixture.replica);

        assertThat(pipelineFixture.changes).isNotEmpty();
        assertThat(pipelineFixture.log.committed().size() - before)
                .isEqualTo(CommandPipeline.MAX_IN_FLIGHT_BATCHES + 1);
    }

    @Test
    void renewalThatChangesNothingNeedsNoExtraTick() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        pipelineFixture.submit(PipelineFixture.renewal(ReportedEpoch.UNSPECIFIED));

        pipelineFixture.log.commit(pipelineFixture.replica);

        assertThat(pipelineFixture.log.waiting()).isZero();
    }

    @Test
    void readIsFollowedByATickSoThatTheWaitingFollowerSeesItsCommit() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        pipelineFixture.barrier();

        pipelineFixture.log.commit(pipelineFixture.replica);

        assertThat(commands(pipelineFixture)).containsExactly(0);
    }

    @Test
    void tickIsSkippedWhileAnotherEntryIsInFlight() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();

        pipelineFixture.commandPipeline.appendTick();
        pipelineFixture.commandPipeline.appendTick();
        pipelineFixture.commandPipeline.appendTick();

        assertThat(commands(pipelineFixture)).containsExactly(0);
        pipelineFixture.log.commit(pipelineFixture.replica);
        pipelineFixture.commandPipeline.appendTick();
        assertThat(commands(pipelineFixture)).containsExactly(0);
    }

    @Test
    void tickDoesNothingOnAFollower() {
        PipelineFixture pipelineFixture = PipelineFixture.following();

        pipelineFixture.commandPipeline.appendTick();

        assertThat(pipelineFixture.log.waiting()).isZero();
    }

    @Test
    void estimatedTimeIsTheLeadersClockAndElsewhereTheAppliedTime() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        pipelineFixture.time.advance(Duration.ofMillis(700));

        assertThat(pipelineFixture.commandPipeline.isLeader()).isTrue();
        assertThat(pipelineFixture.commandPipeline.estimatedTime().millis()).isEqualTo(700);

        pipelineFixture.replica.leadershipLost();

        assertThat(pipelineFixture.commandPipeline.isLeader()).isFalse();
        assertThat(pipelineFixture.commandPipeline.estimatedTime().millis()).isZero();
    }

    @Test
    void fullQueueRejectsACommandAtOnce() {
        PipelineFixture pipelineFixture = PipelineFixture.leading(new AdmissionPolicy(10, 1 << 20));
        List<RecordingCommandCallback> reads = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            reads.add(pipelineFixture.barrier());
        }

        assertThat(reads.get(4).calls).isEmpty();
        assertThat(reads.get(5).calls).containsExactly(CommandFailure.OVERLOADED);
        assertThat(pipelineFixture.submit(PipelineFixture.renewal(new ReportedEpoch.Claimed(1))).calls)
                .isEmpty();
    }

    @Test
    void unpairedSurrogateIsRejectedBeforeTheLog() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        TreeMap<String, String> labels = new TreeMap<>();
        labels.put("\uD83D", "1");

        for (InstanceAttributes instanceAttributes : List.of(
                InstanceAttributes.DEFAULT.withAddress("\uDE00"),
                InstanceAttributes.DEFAULT.withElectable(false, "a\uD83Db"),
                new InstanceAttributes(true, "", 0, "", labels, Info.NONE, 0, WorkFacts.NONE))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> pipelineFixture.submit(withAttributes(instanceAttributes)))
                    .withMessageContaining("a lone surrogate");
        }
        pipelineFixture.submit(withAttributes(InstanceAttributes.DEFAULT.withAddress("\uD83D\uDE00")));

        assertThat(commands(pipelineFixture)).containsExactly(1);
    }

    static Command.CheckIn withAttributes(InstanceAttributes instanceAttributes) {
        Command.CheckIn of = PipelineFixture.checkIn("p", "a");
        return new Command.CheckIn(
                of.pool(),
                of.instance(),
                of.incarnation(),
                of.supersedes(),
                of.nonce(),
                of.seq(),
                instanceAttributes,
                of.reportedEpoch(),
                of.release(),
                of.mayCreatePool());
    }

    /** Number of commands in each entry that waits in the log. */
    private static List<Integer> commands(PipelineFixture pipelineFixture) {
        return pipelineFixture.log.entries().stream()
                .map(entry -> LogEntryCodec.decode(entry).commands().size())
                .toList();
    }

    /** Callback that runs a task when it is completed. */
    private record Then(Runnable run) implements CommandCallback {
        @Override
        public void completed(long logIndex, CommandResult commandResult) {
            run.run();
        }

        @Override
        public void failed(CommandFailure commandFailure) {
            run.run();
        }
    }

    @Test
    void stalledNodeFailsEveryCommandOnceAndContinuesAfterwards() {
        PipelineFixture node = PipelineFixture.leading();
        RecordingCommandCallback appended = node.barrier();
        RecordingCommandCallback queued = node.barrier();

        node.commandPipeline.setStalled(true);
        RecordingCommandCallback rejected = node.barrier();
        node.log.commitAll(node.replica);
        node.commandPipeline.setStalled(false);
        RecordingCommandCallback later = node.barrier();
        node.log.commitAll(node.replica);

        assertThat(appended.calls).containsExactly(CommandFailure.OUTCOME_UNKNOWN);
        assertThat(queued.calls).containsExactly(CommandFailure.NODE_STALLED);
        assertThat(rejected.calls).containsExactly(CommandFailure.NODE_STALLED);
        assertThat(later.calls).containsExactly(CommandResult.BARRIER_PASSED);
        assertThat(node.commandPipeline.pendingCommands()).isZero();
    }
}
