package dev.coordinator.server.replication;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Command;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.server.replication.CommandSubmitter.CommandCallback;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.ReplicatedLog.AppendFailure;
import dev.coordinator.server.replication.ReplicatedLog.LogStatus;
import dev.coordinator.server.replication.ReplicatedLog.Term;
import dev.coordinator.server.replication.codec.ForwardResponseCodec;
import dev.coordinator.server.replication.codec.PeerMessage.ForwardResponse;
import dev.coordinator.testing.SearchDepth;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Callbacks of the pipeline: each is called once, without a lock held, and an exception in one doesn't affect others.
 */
@Tag("search")
final class CommandCallbackTest {

    @Test
    void callbackMaySubmitAgain() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        RecordingCommandCallback second = new RecordingCommandCallback();
        pipelineFixture.submit(
                new Command.Barrier(), new Calls(() -> pipelineFixture.submit(new Command.Barrier(), second)));

        pipelineFixture.log.commitAll(pipelineFixture.replica);

        assertThat(second.calls).containsExactly(CommandResult.BARRIER_PASSED);
    }

    /** The order that {@link Replica} lists: the next batch, then the listeners, then the callers. */
    @Test
    void nextBatchIsAppendedBeforeResultsAreKnownAndListenersAreNotifiedBeforeCallers() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        List<String> seen = new ArrayList<>();
        pipelineFixture.submit(
                PipelineFixture.checkIn("p", "a"),
                new Calls(() -> seen.add(
                        pipelineFixture.log.waiting() + " batch, changes: " + !pipelineFixture.changes.isEmpty())));
        pipelineFixture.barrier();

        pipelineFixture.log.commit(pipelineFixture.replica);

        assertThat(seen).containsExactly("1 batch, changes: true");
    }

    @Test
    void callbackThatWaitsForAnotherSubmittingThreadIsNotBlocked() {
        PipelineFixture decided = PipelineFixture.leading();
        decided.submit(new Command.Barrier(), new Calls(() -> submitElsewhere(decided)));
        decided.log.commit(decided.replica);

        PipelineFixture failed = PipelineFixture.leading();
        failed.submit(new Command.Barrier(), new Calls(() -> submitElsewhere(failed)));
        failed.log.fail(AppendFailure.BUSY);
        failed.callbackExecutor.drain();

        PipelineFixture withoutLeader = PipelineFixture.following();
        withoutLeader.submit(new Command.Barrier(), new Calls(() -> submitElsewhere(withoutLeader)));
        withoutLeader.callbackExecutor.drain();

        PipelineFixture overloaded = PipelineFixture.leading(new AdmissionPolicy(1, 1 << 20));
        overloaded.barrier();
        overloaded.submit(new Command.Barrier(), new Calls(() -> submitElsewhere(overloaded)));

        PipelineFixture away = PipelineFixture.following();
        away.log.follows("leader", 1);
        away.submit(new Command.Barrier(), new Calls(() -> submitElsewhere(away)));
        away.peers
                .sent
                .remove()
                .reply
                .responded(ForwardResponseCodec.encode(
                        new ForwardResponse.Completed(1, List.of(CommandResult.BARRIER_PASSED))));
        away.callbackExecutor.drain();
    }

    /** Would block for ever if the caller held a lock that submitting needs. */
    private static void submitElsewhere(PipelineFixture pipelineFixture) {
        CountDownLatch through = new CountDownLatch(1);
        Thread other = new Thread(() -> {
            pipelineFixture.barrier();
            pipelineFixture.replica.query(machine -> machine.time());
            through.countDown();
        });
        other.start();
        try {
            if (!through.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
                throw new AssertionError("a callback was called under a lock");
            }
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void throwingCallbackAffectsNeitherTheLogNorTheNextCallback() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        pipelineFixture.fillWindow();
        pipelineFixture.submit(new Command.Barrier(), throwing());
        RecordingCommandCallback next = pipelineFixture.barrier();

        pipelineFixture.log.commitAll(pipelineFixture.replica);

        assertThat(next.calls).containsExactly(CommandResult.BARRIER_PASSED);
    }

    @Test
    void throwingCallbackAffectsNoOtherOfItsFailedBatch() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        pipelineFixture.fillWindow();
        pipelineFixture.submit(new Command.Barrier(), throwing());
        RecordingCommandCallback next = pipelineFixture.barrier();
        pipelineFixture.log.is(LogStatus.RaftRole.CANDIDATE);

        pipelineFixture.replica.leadershipLost();
        pipelineFixture.callbackExecutor.drain();

        assertThat(next.calls).containsExactly(CommandFailure.NO_LEADER);
    }

    @Test
    void throwingCallbackAffectsNoOtherOfItsForwardedBatch() {
        PipelineFixture pipelineFixture = PipelineFixture.following();
        pipelineFixture.log.follows("leader", 1);
        pipelineFixture.fillWindow();
        pipelineFixture.peers.sent.clear();
        pipelineFixture.submit(new Command.Barrier(), throwing());
        RecordingCommandCallback next = pipelineFixture.barrier();
        pipelineFixture.log.follows("next", 2);
        pipelineFixture.commandPipeline.tick();

        List<CommandResult> commandResults =
                List.of(CommandResult.BARRIER_PASSED, CommandResult.BARRIER_PASSED, CommandResult.BARRIER_PASSED);
        pipelineFixture
                .peers
                .sent
                .remove()
                .reply
                .responded(ForwardResponseCodec.encode(new ForwardResponse.Completed(5, commandResults)));
        pipelineFixture.callbackExecutor.drain();

        assertThat(next.calls).containsExactly(CommandResult.BARRIER_PASSED);
    }

    /** Random steps of a random cluster; in the end every command was completed once, and the queue is empty. */
    @Test
    void everyCallbackIsCalledExactlyOnceInEveryInterleaving() {
        for (long seed = 0; seed < SearchDepth.times(400); seed++) {
            Interleaving run = new Interleaving(seed);
            run.run();
            run.settle();
            for (RecordingCommandCallback callback : run.callbacks) {
                assertThat(callback.calls).as("seed %d", seed).hasSize(1);
            }
            assertThat(run.pipelineFixture.commandPipeline.pendingCommands())
                    .as("seed %d", seed)
                    .isZero();
            assertThat(run.pipelineFixture.commandPipeline.pendingBytes())
                    .as("seed %d", seed)
                    .isZero();
        }
    }

    private static final class Interleaving {
        final PipelineFixture pipelineFixture = PipelineFixture.following();
        final List<RecordingCommandCallback> callbacks = new ArrayList<>();
        private final Random random;
        private boolean leads;
        private long term = 1;

        Interleaving(long seed) {
            random = new Random(seed);
        }

        void run() {
            for (int step = 0; step < 120; step++) {
                pipelineFixture.time.advance(Duration.ofMillis(random.nextInt(50)));
                switch (random.nextInt(12)) {
                    case 0 -> elect();
                    case 1 -> pipelineFixture.commandPipeline.appendTick();
                    case 2 -> pipelineFixture.commandPipeline.tick();
                    case 3 -> pipelineFixture.callbackExecutor.drain();
                    case 4, 5 -> deliver();
                    case 6 -> reply();
                    default -> callbacks.add(pipelineFixture.submit(anyCommand()));
                }
            }
        }

        private Command anyCommand() {
            return switch (random.nextInt(3)) {
                case 0 -> new Command.Barrier();
                case 1 -> PipelineFixture.checkIn("p" + random.nextInt(2), "i" + random.nextInt(3));
                default -> PipelineFixture.renewal(ReportedEpoch.NONE);
            };
        }

        private void elect() {
            term++;
            if (leads) {
                leads = false;
                follow(random.nextBoolean());
                pipelineFixture.replica.leadershipLost();
            } else if (random.nextBoolean()) {
                leads = true;
                pipelineFixture.log.is(LogStatus.RaftRole.LEADER);
                pipelineFixture.replica.leadershipGained(new Term(term));
            } else {
                follow(random.nextBoolean());
            }
        }

        private void follow(boolean known) {
            if (known) {
                pipelineFixture.log.follows("n" + random.nextInt(2), term);
            } else {
                pipelineFixture.log.is(LogStatus.RaftRole.CANDIDATE);
            }
        }

        private void deliver() {
            if (pipelineFixture.log.waiting() > 0) {
                if (random.nextInt(3) > 0) {
                    pipelineFixture.log.commit(pipelineFixture.replica);
                } else {
                    AppendFailure[] all = AppendFailure.values();
                    pipelineFixture.log.fail(all[random.nextInt(all.length)]);
                }
            }
        }

        private void reply() {
            if (!pipelineFixture.peers.sent.isEmpty()) {
                PeerTransport.PeerCallback reply = pipelineFixture.peers.sent.remove().reply;
                switch (random.nextInt(6)) {
                    case 0 -> reply.notSent();
                    case 1 -> reply.outcomeUnknown();
                    case 2 -> reply.responded(ForwardResponseCodec.encode(new ForwardResponse.NotLeading()));
                    case 3 -> reply.responded(ForwardResponseCodec.encode(new ForwardResponse.Overloaded()));
                    case 4 -> reply.responded(new byte[] {1, 2, 3});
                    default ->
                        reply.responded(ForwardResponseCodec.encode(
                                new ForwardResponse.Completed(1, List.of(CommandResult.BARRIER_PASSED))));
                }
            }
        }

        void settle() {
            pipelineFixture.log.is(LogStatus.RaftRole.CANDIDATE);
            pipelineFixture.replica.leadershipLost();
            while (pipelineFixture.log.waiting()
                            + pipelineFixture.peers.sent.size()
                            + pipelineFixture.callbackExecutor.size()
                    > 0) {
                deliver();
                reply();
                pipelineFixture.callbackExecutor.drain();
            }
        }
    }

    private static CommandCallback throwing() {
        return new Calls(() -> {
            throw new IllegalStateException("a callback that throws");
        });
    }

    /** Callback that runs a task when it is completed. */
    private record Calls(Runnable run) implements CommandCallback {
        @Override
        public void completed(long logIndex, CommandResult commandResult) {
            run.run();
        }

        @Override
        public void failed(CommandFailure commandFailure) {
            run.run();
        }
    }
}
