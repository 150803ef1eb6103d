package dev.coordinator.server.replication;

import com.google.common.collect.Comparators;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.server.replication.CommandSubmitter.CommandCallback;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.CommandSubmitter.QuotaKey;
import dev.coordinator.server.replication.Replica.AppliedIndex;
import dev.coordinator.server.replication.StateReader.StateCopy;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads of this node's state, linearizable by a barrier in the log.
 *
 * <p>The barrier is committed by a quorum and applied here before the query runs. So the query sees every result that
 * was returned before it. It never relies on a node's belief to be the leader, nor on a leader lease.
 */
public final class ReplicaReader implements StateReader {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaReader.class);

    /** Time that a follower has to apply the barrier before the read fails. */
    private static final long APPLY_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final ReadBarrierBatcher barriers;
    private final Replica replica;
    private final Executor queryExecutor;
    private final Time time;

    /**
     * Creates a reader of {@code replica}.
     *
     * @param queryExecutor runs the queries; may reject them when there are too many
     */
    public ReplicaReader(CommandSubmitter commandSubmitter, Replica replica, Executor queryExecutor, Time time) {
        this.barriers = new ReadBarrierBatcher(commandSubmitter);
        this.replica = replica;
        this.queryExecutor = queryExecutor;
        this.time = time;
    }

    @Override
    public <T> void readStale(Function<LeaseStateMachine, T> query, ReadCallback<T> readCallback) {
        try {
            queryExecutor.execute(() -> read(query, readCallback));
        } catch (RejectedExecutionException e) {
            readCallback.failed(CommandFailure.OVERLOADED);
        }
    }

    /**
     * A node that catches up has just applied an entry that may be hours old, and only the wall clocks show that. A wrong
     * one can't make the state younger than the time since the entry was applied.
     */
    @Override
    public Optional<Duration> ageOfState(LeaseStateMachine state) {
        Duration sinceAppended = Duration.ofMillis(time.millis() - state.lastWallMillis());
        return replica.ageOfState().map(sinceApplied -> Comparators.max(sinceApplied, sinceAppended));
    }

    @Override
    public StateCopy copyState() {
        return replica.copy();
    }

    /** If the query throws, the read fails. A query changes nothing, so there is nothing to undo. */
    private <T> void read(Function<LeaseStateMachine, T> query, ReadCallback<T> readCallback) {
        Optional<Replica.QueryResult<T>> found;
        try {
            found = replica.queryUnlessStalled(query);
        } catch (RuntimeException e) {
            LOG.error("event=query-failed", e);
            readCallback.failed(CommandFailure.OVERLOADED);
            return;
        }
        if (found.isEmpty()) {
            readCallback.failed(CommandFailure.NODE_STALLED);
            return;
        }
        Replica.QueryResult<T> queryResult = found.get();
        if (queryResult.logIndex() == 0 || replica.isAmidReplay(queryResult.logIndex())) {
            // The stored log holds more, or may, so the result would be older than what this node has shown before.
            readCallback.failed(CommandFailure.NO_LEADER);
            return;
        }
        readCallback.succeeded(queryResult.logIndex(), queryResult.result());
    }

    @Override
    public <T> void readLinearizable(Function<LeaseStateMachine, T> query, ReadCallback<T> readCallback) {
        long beganNanos = time.nanoTime();
        barriers.await(new CommandCallback() {
            @Override
            public void completed(long logIndex, CommandResult commandResult) {
                awaitAndRead(logIndex, query, readCallback);
            }

            @Override
            public void failed(CommandFailure commandFailure) {
                // A barrier changes nothing, so a read can be repeated even when the outcome of the barrier is unknown.
                readCallback.failed(
                        commandFailure == CommandFailure.OUTCOME_UNKNOWN ? whyUnanswered(beganNanos) : commandFailure);
            }
        });
    }

    /** A leader that is still known after the time for a response is busy. Before that, it was lost. */
    private CommandFailure whyUnanswered(long beganNanos) {
        boolean timedOut = time.nanoTime() - beganNanos >= CommandPipeline.FORWARD_TIMEOUT.toNanos();
        return timedOut && replica.knowsLeader() ? CommandFailure.OVERLOADED : CommandFailure.NO_LEADER;
    }

    private <T> void awaitAndRead(long logIndex, Function<LeaseStateMachine, T> query, ReadCallback<T> readCallback) {
        long deadline = time.nanoTime() + APPLY_TIMEOUT_NANOS;
        replica.appliedIndex().await(logIndex, deadline, new AppliedIndex.Waiter() {
            @Override
            public void reached() {
                readStale(query, readCallback);
            }

            @Override
            public void timedOut() {
                readCallback.failed(replica.knowsLeader() ? CommandFailure.NODE_STALLED : CommandFailure.NO_LEADER);
            }
        });
    }

    /** Fails the reads that have waited too long. To be called periodically. */
    public void tick() {
        replica.appliedIndex().expireWaiters(time.nanoTime());
    }

    /**
     * Batches read barriers: a few barriers are in flight, and readers that arrive meanwhile share the next one. So a
     * flood of readers uses no more of the queue than a few do.
     *
     * <p>No reader gets a barrier that was submitted before it arrived, because a result that the reader knows of may come
     * after that barrier. Safe for use by any thread.
     */
    static final class ReadBarrierBatcher {

        /** More than one, so that the next barrier is queued when the next batch is closed. */
        static final int MAX_IN_FLIGHT = 4;

        /** Readers beyond this number go directly to the queue, which rejects them when it is full. */
        static final int MAX_WAITING = 50_000;

        private final CommandSubmitter commandSubmitter;
        private List<CommandCallback> waitingForNext = new ArrayList<>();
        private int inFlight;

        ReadBarrierBatcher(CommandSubmitter commandSubmitter) {
            this.commandSubmitter = commandSubmitter;
        }

        /** Notifies the reader of the outcome of a barrier that is submitted after this call. */
        void await(CommandCallback reader) {
            synchronized (this) {
                if (inFlight >= MAX_IN_FLIGHT && waitingForNext.size() < MAX_WAITING) {
                    waitingForNext.add(reader);
                    return;
                }
                inFlight++;
            }
            submit(List.of(reader));
        }

        private void submit(List<CommandCallback> readers) {
            commandSubmitter.submit(QuotaKey.READS, new Command.Barrier(), new CommandCallback() {
                @Override
                public void completed(long logIndex, CommandResult commandResult) {
                    submitNext();
                    readers.forEach(reader -> AppliedIndex.runGuarded(() -> reader.completed(logIndex, commandResult)));
                }

                // Also fails the readers that wait for the next barrier: it might take just as long, and they may
                // repeat the read.
                @Override
                public void failed(CommandFailure commandFailure) {
                    List<CommandCallback> waiting = endAndTakeWaiting();
                    readers.forEach(reader -> AppliedIndex.runGuarded(() -> reader.failed(commandFailure)));
                    waiting.forEach(reader -> AppliedIndex.runGuarded(() -> reader.failed(commandFailure)));
                }
            });
        }

        private void submitNext() {
            List<CommandCallback> readers;
            synchronized (this) {
                if (waitingForNext.isEmpty()) {
                    inFlight--;
                    return;
                }
                readers = takeWaiting();
            }
            submit(readers);
        }

        private synchronized List<CommandCallback> endAndTakeWaiting() {
            inFlight--;
            return takeWaiting();
        }

        private List<CommandCallback> takeWaiting() {
            List<CommandCallback> readers = waitingForNext;
            waitingForNext = new ArrayList<>();
            return readers;
        }
    }
}
