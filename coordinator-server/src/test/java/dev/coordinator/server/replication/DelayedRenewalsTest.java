package dev.coordinator.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Command;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.RenewalHandle;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.CommandSubmitter.QuotaKey;
import dev.coordinator.server.replication.codec.LogEntryCodec;
import dev.coordinator.server.replication.codec.PeerMessage;
import dev.coordinator.server.replication.codec.PeerMessageCodec;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Renewals that aren't urgent are delayed and batched. */
final class DelayedRenewalsTest {

    private static final Command RENEWAL = new Command.Renewal(new RenewalHandle(1), 1, ReportedEpoch.UNSPECIFIED);

    private final PipelineFixture leader = PipelineFixture.leading();
    private final PipelineFixture follower = PipelineFixture.following();

    @Test
    void delayedRenewalsWaitForTheNextTick() {
        List<RecordingCommandCallback> callbacks = List.of(submitDelayed(leader), submitDelayed(leader));
        assertThat(leader.log.waiting()).isZero();

        leader.commandPipeline.tick();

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
    void withoutALeaderTheNextTickFailsThem() {
        RecordingCommandCallback callback = submitDelayed(follower);
        assertThat(callback.calls).isEmpty();

        follower.commandPipeline.tick();
        follower.callbackExecutor.drain();

        assertThat(callback.calls).containsExactly(CommandFailure.NO_LEADER);
    }

    @Test
    void forwardedDelayedRenewalsAlsoWaitForTheLeadersNextTick() {
        follower.log.follows("a", 1);
        submitDelayed(follower);
        assertThat(follower.peers.sent).isEmpty();
        follower.commandPipeline.tick();
        byte[] unhurried = follower.peers.sent.getLast().request;

        leader.peers.ask(unhurried);
        assertThat(leader.log.waiting()).isZero();
        leader.commandPipeline.tick();

        assertThat(commands()).containsExactly(1);
    }

    @Test
    void urgentCommandDoesNotWaitForForwardedDelayedOnes() {
        follower.log.follows("a", 1);
        submitDelayed(follower);
        follower.commandPipeline.tick();

        follower.submit(RENEWAL);

        assertThat(follower.peers.sent).hasSize(2);
    }

    @Test
    void batchWithAnUrgentCommandIsForwardedAsUrgent() {
        follower.log.follows("a", 1);
        submitDelayed(follower);
        follower.submit(RENEWAL);

        PeerMessage sent = PeerMessageCodec.decode(follower.peers.sent.getLast().request);

        assertThat(sent).isEqualTo(new PeerMessage.Forward(List.of(RENEWAL, RENEWAL), true, false));
    }

    private static RecordingCommandCallback submitDelayed(PipelineFixture pipelineFixture) {
        RecordingCommandCallback callback = new RecordingCommandCallback();
        pipelineFixture.commandPipeline.submit(new QuotaKey("a caller"), RENEWAL, false, callback);
        return callback;
    }

    private List<Integer> commands() {
        return leader.log.entries().stream()
                .map(entry -> LogEntryCodec.decode(entry).commands().size())
                .toList();
    }
}
