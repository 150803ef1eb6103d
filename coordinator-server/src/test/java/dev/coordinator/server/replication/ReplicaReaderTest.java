package dev.coordinator.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.StateSnapshot;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.Replica.AppliedIndex;
import dev.coordinator.server.replication.ReplicatedLog.AppendFailure;
import dev.coordinator.server.replication.codec.ForwardResponseCodec;
import dev.coordinator.server.replication.codec.PeerMessage.ForwardResponse;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Linearizable and stale reads: a linearizable read sees every decision that was answered before it; a stale one needs
 * no other node.
 */
final class ReplicaReaderTest {

    private final ManualExecutor queryExecutor = new ManualExecutor();

    @Test
    void readOnTheLeaderRunsOnceItsBarrierIsApplied() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        pipelineFixture.submit(PipelineFixture.checkIn("p", "a"));
        Read read = new Read();

        reads(pipelineFixture).readLinearizable(LeaseStateMachine::pools, read);
        queryExecutor.drain();

        assertThat(read.calls).isEmpty();
        pipelineFixture.log.commitAll(pipelineFixture.replica);
        queryExecutor.drain();
        assertThat(read.calls).containsExactly(1);
        assertThat(read.logIndex).isGreaterThanOrEqualTo(3);
    }

    @Test
    void readOnAFollowerWaitsUntilItHasAppliedTheBarrierToo() {
        PipelineFixture leader = PipelineFixture.leading();
        PipelineFixture follower = PipelineFixture.following();
        follower.log.follows("leader", 1);
        Read read = new Read();
        reads(follower).readLinearizable(LeaseStateMachine::pools, read);
        leader.submit(PipelineFixture.checkIn("p", "a"));
        leader.log.commitAll(leader.replica);

        follower.peers.sent.remove().reply.responded(decided(3));
        follower.callbackExecutor.drain();
        queryExecutor.drain();

        assertThat(read.calls).isEmpty();
        for (int i = 0; i < leader.log.committed().size(); i++) {
            assertThat(read.calls).isEmpty();
            follower.replica.apply(i + 1, leader.log.committed().get(i), Optional.empty());
            queryExecutor.drain();
        }
        assertThat(read.calls).containsExactly(1);
        assertThat(read.logIndex).isEqualTo(3);
    }

    @Test
    void readOnALaggingFollowerFailsOnceAfterFiveSeconds() {
        PipelineFixture follower = PipelineFixture.following();
        follower.log.follows("leader", 1);
        ReplicaReader reads = reads(follower);
        Read read = new Read();
        reads.readLinearizable(LeaseStateMachine::pools, read);
        follower.peers.sent.remove().reply.responded(decided(1));
        follower.callbackExecutor.drain();

        follower.time.advance(Duration.ofMillis(4_999));
        reads.tick();
        assertThat(read.calls).isEmpty();
        follower.time.advance(Duration.ofMillis(1));
        reads.tick();

        assertThat(read.calls).containsExactly(CommandFailure.NODE_STALLED);
        PipelineFixture leader = PipelineFixture.leading();
        follower.replica.apply(1, leader.log.committed().get(0), Optional.empty());
        queryExecutor.drain();
        reads.tick();
        assertThat(read.calls).hasSize(1);
    }

    @Test
    void snapshotThatIncludesTheBarrierCompletesTheRead() throws IOException {
        PipelineFixture leader = PipelineFixture.leading();
        PipelineFixture follower = PipelineFixture.following();
        follower.log.follows("leader", 1);
        Read read = new Read();
        reads(follower).readLinearizable(LeaseStateMachine::pools, read);
        follower.peers.sent.remove().reply.responded(decided(7));
        follower.callbackExecutor.drain();

        follower.replica.installSnapshot(7, new ByteArrayInputStream(leader.snapshot()));
        queryExecutor.drain();

        assertThat(read.calls).containsExactly(0);
        assertThat(read.logIndex).isEqualTo(7);
    }

    @Test
    void theOldStateIsGoneWhileASnapshotIsReadAndNoReadSeesAnEmptyOne() throws IOException {
        PipelineFixture node = PipelineFixture.leading();
        node.submit(PipelineFixture.checkIn("p", "a"));
        node.log.commitAll(node.replica);
        Read read = new Read();
        InputStream snapshot = new SequenceInputStream(
                new InputStream() {
                    @Override
                    public int read(byte[] into, int from, int count) {
                        return read();
                    }

                    @Override
                    public int read() {
                        reads(node).readStale(LeaseStateMachine::pools, read);
                        queryExecutor.drain();
                        return -1;
                    }
                },
                new ByteArrayInputStream(node.snapshot()));

        node.replica.installSnapshot(7, snapshot);

        assertThat(read.calls).containsExactly(CommandFailure.NO_LEADER);
        assertThat(node.replica.query(LeaseStateMachine::pools).result()).isOne();
    }

    @Test
    void leaderThatDoesNotRespondInTimeIsOverloaded() {
        PipelineFixture follower = PipelineFixture.following();
        follower.log.follows("leader", 1);
        Read read = new Read();
        reads(follower).readLinearizable(LeaseStateMachine::pools, read);

        follower.time.advance(CommandPipeline.FORWARD_TIMEOUT);
        follower.peers.sent.remove().reply.outcomeUnknown();
        follower.callbackExecutor.drain();

        assertThat(read.calls).containsExactly(CommandFailure.OVERLOADED);
    }

    @Test
    void stalledNodeServesStaleReadsUnlessItsStateIsLocked() {
        PipelineFixture node = PipelineFixture.leading();
        node.commandPipeline.setStalled(true);
        Read free = new Read();
        Read locked = new Read();

        reads(node).readStale(LeaseStateMachine::pools, free);
        queryExecutor.drain();
        reads(node).readStale(LeaseStateMachine::pools, locked);
        node.replica.query(state -> CompletableFuture.runAsync(queryExecutor::drain)
                .thenApply(done -> true)
                .join());

        assertThat(free.calls).containsExactly(0);
        assertThat(locked.calls).containsExactly(CommandFailure.NODE_STALLED);
    }

    /** Entries are applied between the turns of the copy, also to pools that it has not reached. */
    @Test
    void copyIsTheStateAfterOneEntryWhileTheLogContinues() {
        PipelineFixture node = PipelineFixture.leading();
        IntStream.range(0, 5_000).forEach(pool -> node.submit(PipelineFixture.checkIn("p" + pool, "a")));
        node.log.commitAll(node.replica);
        Map<Long, Integer> hashes = new HashMap<>();

        CompletableFuture<StateReader.StateCopy> copying = CompletableFuture.supplyAsync(reads(node)::copyState);
        for (int i = 0; i < 20; i++) {
            Replica.QueryResult<StateSnapshot> state = node.replica.query(LeaseStateMachine::snapshot);
            hashes.put(state.logIndex(), state.result().hashCode());
            node.submit(PipelineFixture.checkIn("p" + (999 - i), "b"));
            node.log.commit(node.replica);
        }
        StateReader.StateCopy copy = copying.join();
        Replica.QueryResult<StateSnapshot> last = node.replica.query(LeaseStateMachine::snapshot);
        hashes.put(last.logIndex(), last.result().hashCode());

        assertThat(hashes).containsEntry(copy.logIndex(), copy.snapshot().hashCode());
        assertThat(reads(node).copyState().snapshot()).isEqualTo(last.result());
    }

    @Test
    void staleReadNeedsNoLeader() {
        PipelineFixture leader = PipelineFixture.leading();
        PipelineFixture alone = new PipelineFixture(PipelineFixture.PLENTY);
        alone.replica.apply(1, leader.log.committed().get(0), Optional.empty());
        Read read = new Read();

        reads(alone).readStale(LeaseStateMachine::pools, read);
        queryExecutor.drain();

        assertThat(read.calls).containsExactly(0);
        assertThat(read.logIndex).isEqualTo(1);
    }

    @Test
    void onlyAnEntryFromALeaderGivesTheStateAnAge() {
        PipelineFixture leader = PipelineFixture.leading();
        leader.submit(PipelineFixture.checkIn("p", "a"));
        leader.log.commitAll(leader.replica);
        PipelineFixture restarted = new PipelineFixture(PipelineFixture.PLENTY);
        restarted.replica.replayEndsAt(1);

        restarted.replica.apply(1, leader.log.committed().get(0), Optional.empty());
        assertThat(age(restarted)).isEmpty();

        restarted.replica.apply(2, leader.log.committed().get(1), Optional.empty());
        restarted.time.advance(Duration.ofSeconds(7));
        assertThat(age(restarted)).contains(Duration.ofSeconds(7));
    }

    @Test
    void anOldEntryIsOldOnANodeThatCatchesUpAndNoClockMakesItYounger() {
        PipelineFixture leader = PipelineFixture.leading();
        PipelineFixture lagging = new PipelineFixture(PipelineFixture.PLENTY);
        lagging.time.advance(Duration.ofHours(1));

        lagging.replica.apply(1, leader.log.committed().get(0), Optional.empty());
        assertThat(age(lagging)).contains(Duration.ofHours(1));

        lagging.time.advance(Duration.ofSeconds(7));
        lagging.time.setWallClock(Instant.EPOCH);
        assertThat(age(lagging)).contains(Duration.ofSeconds(7));
    }

    private Optional<Duration> age(PipelineFixture node) {
        return node.replica
                .queryUnlessStalled(reads(node)::ageOfState)
                .orElseThrow()
                .result();
    }

    @Test
    void staleReadFailsOnANodeThatHasAppliedNothing() {
        Read read = new Read();

        reads(new PipelineFixture(PipelineFixture.PLENTY)).readStale(LeaseStateMachine::pools, read);
        queryExecutor.drain();

        assertThat(read.calls).containsExactly(CommandFailure.NO_LEADER);
    }

    @Test
    void readFailsWithItsBarrierAndMayAlwaysBeRepeated() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        Read unknown = new Read();
        reads(pipelineFixture).readLinearizable(LeaseStateMachine::pools, unknown);
        pipelineFixture.log.fail(AppendFailure.OUTCOME_UNKNOWN);
        pipelineFixture.callbackExecutor.drain();
        Read busy = new Read();
        reads(pipelineFixture).readLinearizable(LeaseStateMachine::pools, busy);
        pipelineFixture.log.fail(AppendFailure.BUSY);
        pipelineFixture.callbackExecutor.drain();

        assertThat(unknown.calls).containsExactly(CommandFailure.NO_LEADER);
        assertThat(busy.calls).containsExactly(CommandFailure.OVERLOADED);
    }

    @Test
    void readsAboveTheLimitAreRejectedAndTheLogContinues() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        ReplicaReader reads = reads(pipelineFixture);
        queryExecutor.isFull();
        Read stale = new Read();
        Read linearizable = new Read();

        reads.readStale(LeaseStateMachine::pools, stale);
        reads.readLinearizable(LeaseStateMachine::pools, linearizable);
        pipelineFixture.log.commitAll(pipelineFixture.replica);

        assertThat(stale.calls).containsExactly(CommandFailure.OVERLOADED);
        assertThat(linearizable.calls).containsExactly(CommandFailure.OVERLOADED);
    }

    @Test
    void throwingQueryFailsOnlyItsOwnRead() {
        PipelineFixture pipelineFixture = PipelineFixture.leading();
        ReplicaReader reads = reads(pipelineFixture);
        Read broken = new Read();
        Read fine = new Read();

        reads.readStale(
                machine -> {
                    throw new IllegalStateException("a query that throws");
                },
                broken);
        reads.readStale(LeaseStateMachine::pools, fine);
        queryExecutor.drain();

        assertThat(broken.calls).containsExactly(CommandFailure.OVERLOADED);
        assertThat(fine.calls).containsExactly(0);
    }

    @Test
    void throwingReaderAffectsNeitherTheLogNorTheNextWaitingReader() {
        PipelineFixture leader = PipelineFixture.leading();
        PipelineFixture follower = PipelineFixture.following();
        List<String> reached = new ArrayList<>();
        follower.replica.appliedIndex().await(1, Long.MAX_VALUE, waiter(() -> {
            throw new IllegalStateException("a reader that throws");
        }));
        follower.replica.appliedIndex().await(1, Long.MAX_VALUE, waiter(() -> reached.add("second")));

        follower.replica.apply(1, leader.log.committed().get(0), Optional.empty());

        assertThat(reached).containsExactly("second");
    }

    private static AppliedIndex.Waiter waiter(Runnable run) {
        return new AppliedIndex.Waiter() {
            @Override
            public void reached() {
                run.run();
            }

            @Override
            public void timedOut() {
                run.run();
            }
        };
    }

    private ReplicaReader reads(PipelineFixture pipelineFixture) {
        return new ReplicaReader(
                pipelineFixture.commandPipeline, pipelineFixture.replica, queryExecutor, pipelineFixture.overflowing);
    }

    private static byte[] decided(long logIndex) {
        return ForwardResponseCodec.encode(
                new ForwardResponse.Completed(logIndex, List.of(CommandResult.BARRIER_PASSED)));
    }

    /** Reader that keeps every call. */
    private static final class Read implements StateReader.ReadCallback<Object> {
        final List<Object> calls = new ArrayList<>();
        long logIndex = -1;

        @Override
        public void succeeded(long index, Object result) {
            logIndex = index;
            calls.add(result);
        }

        @Override
        public void failed(CommandFailure commandFailure) {
            calls.add(commandFailure);
        }
    }
}
