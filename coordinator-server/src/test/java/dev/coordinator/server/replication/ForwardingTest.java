package dev.coordinator.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.ImmutableLongArray;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.LeaseEpoch;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.ReplicaListener.Leadership;
import dev.coordinator.server.replication.ReplicatedLog.LogStatus;
import dev.coordinator.server.replication.ReplicatedLog.Term;
import dev.coordinator.server.replication.codec.ForwardResponseCodec;
import dev.coordinator.server.replication.codec.LogEntryCodec;
import dev.coordinator.server.replication.codec.PeerMessage;
import dev.coordinator.server.replication.codec.PeerMessage.ForwardResponse;
import dev.coordinator.server.replication.codec.PeerMessageCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Forwarding of commands from a follower to the leader: one request for each batch, sent once. */
final class ForwardingTest {

    private final PipelineFixture pipelineFixture = PipelineFixture.following();

    ForwardingTest() {
        pipelineFixture.log.follows("a", 1);
    }

    @Test
    void idleFollowerForwardsACommandAtOnceAndBatchesLaterOnes() {
        pipelineFixture.fillWindow();
        pipelineFixture.barrier();

        assertThat(pipelineFixture.peers.sent).hasSize(CommandPipeline.MAX_IN_FLIGHT_BATCHES);
        respond(decided(1));

        assertThat(pipelineFixture.peers.sent).hasSize(CommandPipeline.MAX_IN_FLIGHT_BATCHES);
        assertThat(FakePeers.commandsIn(pipelineFixture.peers.sent.getLast().request))
                .hasSize(2);
        assertThat(pipelineFixture.log.waiting()).isZero();
    }

    @Test
    void decisionsReachTheirCallersInOrder() {
        pipelineFixture.fillWindow();
        RecordingCommandCallback last = pipelineFixture.barrier();
        respond(decided(1));
        CommandResult first = new CommandResult.Left(Optional.of(new LeaseEpoch(9)));
        CommandResult second = new CommandResult.Left(Optional.empty());
        while (pipelineFixture.peers.sent.size() > 1) {
            respond(decided(1));
        }

        respond(ForwardResponseCodec.encode(
                new ForwardResponse.Completed(ImmutableLongArray.of(5, 4), List.of(first, second), 0)));

        assertThat(last.calls).containsExactly(second);
        assertThat(last.logIndex).isEqualTo(4);
    }

    @Test
    void onlyCommandsThatTheLeaderDidNotAcceptMayBeRepeated() {
        assertFailure(
                reply -> reply.responded(ForwardResponseCodec.encode(new ForwardResponse.NotLeading())),
                CommandFailure.NO_LEADER);
        assertFailure(
                reply -> reply.responded(ForwardResponseCodec.encode(new ForwardResponse.Overloaded())),
                CommandFailure.OVERLOADED);
        assertFailure(PeerTransport.PeerCallback::notSent, CommandFailure.NO_LEADER);
        assertFailure(PeerTransport.PeerCallback::outcomeUnknown, CommandFailure.OUTCOME_UNKNOWN);
        assertFailure(
                reply -> reply.responded(ForwardResponseCodec.encode(new ForwardResponse.Unknown())),
                CommandFailure.OUTCOME_UNKNOWN);
    }

    @Test
    void invalidResponseLeavesTheOutcomeUnknown() {
        assertFailure(reply -> reply.responded(new byte[] {1, 2, 3}), CommandFailure.OUTCOME_UNKNOWN);
        assertFailure(reply -> reply.responded(decided(0)), CommandFailure.OUTCOME_UNKNOWN);
        assertFailure(reply -> reply.responded(decided(2)), CommandFailure.OUTCOME_UNKNOWN);
    }

    private void assertFailure(Consumer<PeerTransport.PeerCallback> how, CommandFailure commandFailure) {
        RecordingCommandCallback callback = pipelineFixture.barrier();

        how.accept(pipelineFixture.peers.sent.remove().reply);
        pipelineFixture.callbackExecutor.drain();
        pipelineFixture.commandPipeline.tick();

        assertThat(callback.calls).containsExactly(commandFailure);
        assertThat(pipelineFixture.peers.sent).as("is never sent again").isEmpty();
        assertThat(pipelineFixture.commandPipeline.pendingCommands()).isZero();
        assertThat(pipelineFixture.commandPipeline.pendingBytes()).isZero();
    }

    @Test
    void newLeaderIsNotDelayedByRequestsToTheDeadOne() {
        List<RecordingCommandCallback> callbacks = pipelineFixture.fillWindow();
        pipelineFixture.peers.sent.clear();

        pipelineFixture.log.follows("b", 2);
        pipelineFixture.commandPipeline.tick();

        assertThat(pipelineFixture.peers.sent).hasSize(1);
        assertThat(pipelineFixture.peers.sent.getLast().to).isEqualTo(new NodeId("b"));
        respond(decided(1));
        assertThat(callbacks.get(CommandPipeline.MAX_IN_FLIGHT_BATCHES).calls)
                .containsExactly(CommandResult.BARRIER_PASSED);
    }

    @Test
    void reelectedLeaderIsANewRouteToo() {
        pipelineFixture.fillWindow();
        pipelineFixture.peers.sent.clear();

        pipelineFixture.log.follows("a", 3);
        pipelineFixture.commandPipeline.tick();

        assertThat(pipelineFixture.peers.sent).hasSize(1);
    }

    @Test
    void outcomeIsUnknownOnceAnotherNodeLeadsAndALateResponseIsIgnored() {
        RecordingCommandCallback callback = pipelineFixture.barrier();
        PeerTransport.PeerCallback late = pipelineFixture.peers.sent.remove().reply;
        pipelineFixture.time.advance(CommandPipeline.HANDOVER_TIMEOUT.plusMillis(1));

        pipelineFixture.log.is(LogStatus.RaftRole.CANDIDATE);
        pipelineFixture.commandPipeline.tick();
        pipelineFixture.callbackExecutor.drain();
        assertThat(callback.calls).as("while no leader is known").isEmpty();
        pipelineFixture.log.follows("b", 2);
        pipelineFixture.commandPipeline.tick();
        pipelineFixture.callbackExecutor.drain();

        assertThat(callback.calls).containsExactly(CommandFailure.OUTCOME_UNKNOWN);
        assertThat(pipelineFixture.peers.sent).as("is never sent again").isEmpty();
        late.responded(decided(1));
        pipelineFixture.callbackExecutor.drain();
        assertThat(callback.calls).hasSize(1);
        assertThat(pipelineFixture.commandPipeline.pendingCommands()).isZero();
        assertThat(pipelineFixture.commandPipeline.pendingBytes()).isZero();
    }

    @Test
    void outcomeIsUnknownOnceThisNodeLeads() {
        RecordingCommandCallback callback = pipelineFixture.barrier();
        pipelineFixture.time.advance(CommandPipeline.HANDOVER_TIMEOUT.plusMillis(1));

        pipelineFixture.commandPipeline.leadershipGained(
                new Leadership(new Term(2), ClusterTime.ZERO, Optional.empty(), Optional.empty()));
        pipelineFixture.commandPipeline.tick();
        pipelineFixture.callbackExecutor.drain();

        assertThat(callback.calls).containsExactly(CommandFailure.OUTCOME_UNKNOWN);
    }

    @Test
    void leaderThatTransfersLeadershipStillAnswersReceivedRequests() {
        RecordingCommandCallback callback = pipelineFixture.barrier();
        PeerTransport.PeerCallback reply = pipelineFixture.peers.sent.remove().reply;

        pipelineFixture.log.follows("b", 2);
        pipelineFixture.commandPipeline.tick();
        pipelineFixture.callbackExecutor.drain();
        reply.responded(decided(1));
        pipelineFixture.callbackExecutor.drain();

        assertThat(callback.calls).containsExactly(CommandResult.BARRIER_PASSED);
    }

    @Test
    void reelectedLeaderStillAnswers() {
        RecordingCommandCallback callback = pipelineFixture.barrier();
        pipelineFixture.time.advance(CommandPipeline.HANDOVER_TIMEOUT.plusMillis(1));

        pipelineFixture.log.follows("a", 3);
        pipelineFixture.commandPipeline.tick();
        pipelineFixture.callbackExecutor.drain();
        respond(decided(1));

        assertThat(callback.calls).containsExactly(CommandResult.BARRIER_PASSED);
    }

    @Test
    void responseLostByTheTransportDelaysNothingForEver() {
        List<RecordingCommandCallback> callbacks = pipelineFixture.fillWindow();
        pipelineFixture.peers.sent.clear();

        pipelineFixture.time.advance(Duration.ofMillis(2 * CommandPipeline.FORWARD_TIMEOUT.toMillis() + 1));
        pipelineFixture.commandPipeline.tick();
        pipelineFixture.callbackExecutor.drain();

        assertThat(callbacks.get(0).calls).containsExactly(CommandFailure.OUTCOME_UNKNOWN);
        assertThat(pipelineFixture.peers.sent).hasSize(1);
    }

    @Test
    void partialResponseIsDeliveredAndTheRestFetched() {
        List<RecordingCommandCallback> callbacks = forwardThree();

        respond(part(1, 9));

        assertThat(callbacks.get(0).calls).containsExactly(CommandResult.BARRIER_PASSED);
        assertThat(callbacks.get(1).calls).isEmpty();
        assertThat(PeerMessageCodec.decode(pipelineFixture.peers.sent.getLast().request))
                .isEqualTo(new PeerMessage.Fetch(9, 1));
        respond(part(1, 9));
        assertThat(PeerMessageCodec.decode(pipelineFixture.peers.sent.getLast().request))
                .isEqualTo(new PeerMessage.Fetch(9, 2));
        respond(part(1, 0));
        callbacks.forEach(each -> assertThat(each.calls).containsExactly(CommandResult.BARRIER_PASSED));
        assertThat(pipelineFixture.commandPipeline.pendingCommands()).isZero();
    }

    @Test
    void outcomeIsUnknownWhenTheRestCannotBeFetched() {
        for (Consumer<PeerTransport.PeerCallback> how : List.<Consumer<PeerTransport.PeerCallback>>of(
                PeerTransport.PeerCallback::notSent,
                PeerTransport.PeerCallback::outcomeUnknown,
                reply -> reply.responded(ForwardResponseCodec.encode(new ForwardResponse.NotLeading())),
                reply -> reply.responded(part(1, 0)),
                reply -> reply.responded(part(2, 9)),
                reply -> reply.responded(part(3, 0)),
                reply -> reply.responded(part(0, 9)))) {
            List<RecordingCommandCallback> callbacks = forwardThree();
            respond(part(1, 9));

            how.accept(pipelineFixture.peers.sent.remove().reply);
            pipelineFixture.callbackExecutor.drain();

            assertThat(callbacks.get(0).calls).containsExactly(CommandResult.BARRIER_PASSED);
            assertThat(callbacks.get(1).calls).containsExactly(CommandFailure.OUTCOME_UNKNOWN);
            assertThat(callbacks.get(2).calls).containsExactly(CommandFailure.OUTCOME_UNKNOWN);
            assertThat(pipelineFixture.peers.sent).isEmpty();
            assertThat(pipelineFixture.commandPipeline.pendingCommands()).isZero();
        }
    }

    /** In one batch. */
    private List<RecordingCommandCallback> forwardThree() {
        pipelineFixture.barrier();
        List<RecordingCommandCallback> callbacks =
                List.of(pipelineFixture.barrier(), pipelineFixture.barrier(), pipelineFixture.barrier());
        respond(decided(1));
        return callbacks;
    }

    private static byte[] part(int decisions, long continuation) {
        return ForwardResponseCodec.encode(new ForwardResponse.Completed(
                ImmutableLongArray.copyOf(Collections.nCopies(decisions, 1L)),
                Collections.nCopies(decisions, CommandResult.BARRIER_PASSED),
                continuation));
    }

    @Test
    void lateResponseOfADeadLeaderDoesNotFreeAPlaceInTheWindowOfTheNext() {
        pipelineFixture.fillWindow();
        PeerTransport.PeerCallback late = pipelineFixture.peers.sent.remove().reply;
        pipelineFixture.peers.sent.clear();
        pipelineFixture.log.follows("b", 2);
        for (int i = 0; i < CommandPipeline.MAX_IN_FLIGHT_BATCHES; i++) {
            pipelineFixture.barrier();
        }
        assertThat(pipelineFixture.peers.sent).hasSize(CommandPipeline.MAX_IN_FLIGHT_BATCHES);
        pipelineFixture.barrier();

        late.outcomeUnknown();
        pipelineFixture.callbackExecutor.drain();

        assertThat(pipelineFixture.peers.sent).hasSize(CommandPipeline.MAX_IN_FLIGHT_BATCHES);
    }

    @Test
    void waitingCommandsFailWhenThereIsNoLeader() {
        List<RecordingCommandCallback> callbacks = pipelineFixture.fillWindow();

        pipelineFixture.log.is(LogStatus.RaftRole.CANDIDATE);
        pipelineFixture.commandPipeline.tick();
        pipelineFixture.callbackExecutor.drain();

        assertThat(callbacks.get(CommandPipeline.MAX_IN_FLIGHT_BATCHES).calls)
                .containsExactly(CommandFailure.NO_LEADER);
        assertThat(callbacks.get(0).calls).isEmpty();
    }

    /** However slow the threads that run the callbacks are. */
    @Test
    void pendingFailureCallbacksAreLimited() {
        PipelineFixture small = new PipelineFixture(new AdmissionPolicy(20, 1 << 20));
        small.commandPipeline.connect(small.log, small.peers, small);
        List<RecordingCommandCallback> callbacks = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            callbacks.add(small.submit(PipelineFixture.renewal(new ReportedEpoch.Claimed(1))));
        }

        assertThat(small.callbackExecutor.size()).isEqualTo(20);
        assertThat(callbacks.get(99).calls).containsExactly(CommandFailure.OVERLOADED);
        small.callbackExecutor.drain();
        assertThat(callbacks.get(0).calls).containsExactly(CommandFailure.NO_LEADER);
        assertThat(small.commandPipeline.pendingCommands()).isZero();
    }

    @Test
    void newLeaderAppendsItsWaitingCommands() {
        pipelineFixture.fillWindow();

        pipelineFixture.commandPipeline.leadershipGained(
                new Leadership(new Term(2), ClusterTime.ZERO, Optional.empty(), Optional.empty()));

        assertThat(LogEntryCodec.decode(pipelineFixture.log.take().entry).commands())
                .containsExactly(new Command.Barrier());
    }

    private void respond(byte[] response) {
        pipelineFixture.peers.sent.remove().reply.responded(response);
        pipelineFixture.callbackExecutor.drain();
    }

    private static byte[] decided(int decisions) {
        List<CommandResult> all = new ArrayList<>();
        for (int i = 0; i < decisions; i++) {
            all.add(CommandResult.BARRIER_PASSED);
        }
        return ForwardResponseCodec.encode(new ForwardResponse.Completed(1, all));
    }
}
