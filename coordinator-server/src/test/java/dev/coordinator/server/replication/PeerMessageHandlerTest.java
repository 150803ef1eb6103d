package dev.coordinator.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.journal.v1.CheckIn;
import dev.coordinator.journal.v1.Forward;
import dev.coordinator.journal.v1.PeerMessage;
import dev.coordinator.journal.v1.Run;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.server.replication.ReplicatedLog.AppendFailure;
import dev.coordinator.server.replication.codec.ForwardResponseCodec;
import dev.coordinator.server.replication.codec.PeerMessage.ForwardResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Batches forwarded to the leader: each is accepted or rejected as a whole, and answered once. */
final class PeerMessageHandlerTest {

    private static final Command BARRIER = new Command.Barrier();

    @Test
    void batchIsAnsweredWhenAllItsCommandsAreDecided() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        Command checkIn = PipelineFixture.checkIn("p", "a");

        List<byte[]> responses = pipelineFixture.peers.ask(FakePeers.passedOn(List.of(checkIn, BARRIER)));

        assertThat(responses).isEmpty();
        pipelineFixture.log.commitAll(pipelineFixture.replica);
        assertThat(responses).hasSize(1);
        ForwardResponse.Completed completed = (ForwardResponse.Completed) ForwardResponseCodec.decode(responses.get(0));
        assertThat(completed.logIndexes().asList()).containsExactly(2L, 2L);
        assertThat(completed.commandResults().get(0)).isInstanceOf(CommandResult.CheckInResult.class);
        assertThat(completed.commandResults().get(1)).isEqualTo(CommandResult.BARRIER_PASSED);
    }

    @Test
    void responseForABatchInSeveralEntriesHasTheIndexOfEachCommand() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        List<Command> many = Collections.nCopies(CommandQueue.MAX_BATCH_COMMANDS + 1, BARRIER);

        List<byte[]> responses = pipelineFixture.peers.ask(FakePeers.passedOn(many));
        pipelineFixture.log.commit(pipelineFixture.replica);

        assertThat(responses).isEmpty();
        pipelineFixture.log.commit(pipelineFixture.replica);
        pipelineFixture.callbackExecutor.drain();
        ForwardResponse.Completed completed = (ForwardResponse.Completed) ForwardResponseCodec.decode(responses.get(0));
        assertThat(completed.commandResults()).hasSize(many.size());
        assertThat(completed.logIndexes().asList()).startsWith(2L).endsWith(2L, 3L);
    }

    @Test
    void followerRejectsAForwardedBatchAndDoesNotForwardItAgain() {
        PipelineFixture pipelineFixture = PipelineFixture.following();
        pipelineFixture.log.follows("other", 1);

        assertThat(outcome(pipelineFixture, List.of(BARRIER))).isEqualTo(new ForwardResponse.NotLeading());
        assertThat(pipelineFixture.peers.sent).isEmpty();
    }

    @Test
    void overloadedLeaderRejectsABatchAsAWhole() {
        PipelineFixture pipelineFixture = PipelineFixture.leading(new AdmissionPolicy(10, 1 << 20));
        pipelineFixture.peers.ask(FakePeers.passedOn(Collections.nCopies(20, BARRIER)));

        assertThat(outcome(pipelineFixture, List.of(BARRIER, BARRIER))).isEqualTo(new ForwardResponse.Overloaded());
        assertThat(pipelineFixture.commandPipeline.pendingCommands()).isEqualTo(20);
    }

    @Test
    void forwardedCommandsLeaveRoomForCallersOfTheLeader() {
        PipelineFixture pipelineFixture = PipelineFixture.leading(new AdmissionPolicy(10, 1 << 20));
        Command holder = PipelineFixture.renewal(new ReportedEpoch.Claimed(1));
        pipelineFixture.peers.ask(FakePeers.passedOn(Collections.nCopies(40, holder)));

        RecordingCommandCallback newcomer = pipelineFixture.submit(PipelineFixture.checkIn("p", "a"));
        pipelineFixture.log.commitAll(pipelineFixture.replica);

        assertThat(newcomer.calls).hasSize(1).first().isInstanceOf(CommandResult.CheckInResult.class);
    }

    @Test
    void renewalOfAPrimaryIsAcceptedTogetherWithTheReadInItsBatch() {
        PipelineFixture pipelineFixture = PipelineFixture.leading(new AdmissionPolicy(10, 1 << 20));
        pipelineFixture.peers.ask(FakePeers.passedOn(Collections.nCopies(10, BARRIER)));

        List<byte[]> responses = pipelineFixture.peers.ask(
                FakePeers.passedOn(List.of(BARRIER, PipelineFixture.renewal(new ReportedEpoch.Claimed(1)))));
        pipelineFixture.log.commitAll(pipelineFixture.replica);

        assertThat(ForwardResponseCodec.decode(responses.get(0))).isInstanceOf(ForwardResponse.Completed.class);
    }

    @Test
    void batchOfWhichNothingWasAppendedMayBeRepeated() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        List<byte[]> responses = pipelineFixture.peers.ask(FakePeers.passedOn(List.of(BARRIER, BARRIER)));

        pipelineFixture.log.fail(AppendFailure.NOT_LEADER);
        pipelineFixture.callbackExecutor.drain();

        assertThat(responses).hasSize(1);
        assertThat(ForwardResponseCodec.decode(responses.get(0))).isEqualTo(new ForwardResponse.NotLeading());
    }

    @Test
    void leaderWithABusyLogIsOverloadedAndStillTheLeader() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        List<byte[]> responses = pipelineFixture.peers.ask(FakePeers.passedOn(List.of(BARRIER, BARRIER)));

        pipelineFixture.log.fail(AppendFailure.BUSY);
        pipelineFixture.callbackExecutor.drain();

        assertThat(ForwardResponseCodec.decode(responses.get(0))).isEqualTo(new ForwardResponse.Overloaded());
    }

    @Test
    void partlyDecidedBatchHasAnUnknownOutcomeAsAWhole() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        List<Command> many = Collections.nCopies(CommandQueue.MAX_BATCH_COMMANDS + 1, BARRIER);
        List<byte[]> responses = pipelineFixture.peers.ask(FakePeers.passedOn(many));

        pipelineFixture.log.commit(pipelineFixture.replica);
        pipelineFixture.log.fail(AppendFailure.NOT_LEADER);
        pipelineFixture.callbackExecutor.drain();

        assertThat(responses).hasSize(1);
        assertThat(ForwardResponseCodec.decode(responses.get(0))).isEqualTo(new ForwardResponse.Unknown());
    }

    @Test
    void unknownOutcomeOfAnEntryIsThatOfItsBatch() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        List<byte[]> responses = pipelineFixture.peers.ask(FakePeers.passedOn(List.of(BARRIER)));

        pipelineFixture.log.fail(AppendFailure.OUTCOME_UNKNOWN);
        pipelineFixture.callbackExecutor.drain();

        assertThat(ForwardResponseCodec.decode(responses.get(0))).isEqualTo(new ForwardResponse.Unknown());
    }

    @Test
    void emptyBatchIsAnsweredAtOnce() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();

        assertThat(outcome(pipelineFixture, List.of())).isEqualTo(new ForwardResponse.Completed(0, List.of()));
        assertThat(pipelineFixture.log.waiting()).isZero();
    }

    @Test
    void undecodableBatchIsRejectedBeforeTheLog() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        byte[] badName = PeerMessage.newBuilder()
                .setFormat(1)
                .setForward(Forward.newBuilder()
                        .addRuns(Run.newBuilder()
                                .setCheckIn(CheckIn.newBuilder().setPool("/p").setInstanceId("a"))))
                .build()
                .toByteArray();
        byte[] later = PeerMessage.newBuilder().setFormat(2).build().toByteArray();

        for (byte[] request : List.of(badName, later, new byte[] {1, 2, 3}, new byte[0])) {
            List<byte[]> responses = pipelineFixture.peers.ask(request);
            assertThat(responses).hasSize(1);
            assertThat(ForwardResponseCodec.decode(responses.get(0))).isEqualTo(new ForwardResponse.Overloaded());
        }
        assertThat(pipelineFixture.log.waiting()).isZero();
    }

    @Test
    void exceptionOfTheTransportDoesNotAffectTheLog() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        pipelineFixture.peers.deliver(FakePeers.passedOn(List.of(BARRIER)), response -> {
            throw new IllegalStateException("the connection is closed");
        });
        List<RecordingCommandCallback> own = new ArrayList<>(List.of(pipelineFixture.barrier()));

        pipelineFixture.log.commitAll(pipelineFixture.replica);

        assertThat(own.get(0).calls).containsExactly(CommandResult.BARRIER_PASSED);
    }

    private static ForwardResponse outcome(PipelineFixture pipelineFixture, List<Command> commands) {
        List<byte[]> responses = pipelineFixture.peers.ask(FakePeers.passedOn(commands));
        assertThat(responses).hasSize(1);
        return ForwardResponseCodec.decode(responses.get(0));
    }
}
