package dev.coordinator.server.replication;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.coordinator.lease.Change;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.LeaseStateMachine.IncrementalSnapshot;
import dev.coordinator.lease.LeaseStateMachine.RenewalListener;
import dev.coordinator.lease.StateSnapshot.PoolSnapshot;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.cluster.RosterHolder;
import dev.coordinator.server.outbox.Outbox;
import dev.coordinator.server.replication.ReplicaListener.AppliedEntry;
import dev.coordinator.server.replication.ReplicaListener.Leadership;
import dev.coordinator.server.replication.ReplicatedLog.Proposal;
import dev.coordinator.server.replication.ReplicatedLog.Term;
import dev.coordinator.server.replication.ReplicatedStateMachine.SnapshotSource;
import dev.coordinator.server.replication.StateReader.StateCopy;
import dev.coordinator.server.replication.codec.LogEntry;
import dev.coordinator.server.replication.codec.LogEntryCodec;
import dev.coordinator.server.replication.codec.SnapshotCodec;
import dev.coordinator.server.replication.codec.SnapshotCodec.ReplicaSnapshot;
import dev.coordinator.server.signing.PublicKeyHolder;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's copy of the replicated state. Applies log entries, and then notifies its listeners.
 *
 * <p>Reads and the log take turns; a read holds the lock for one query.
 */
public final class Replica implements ReplicatedStateMachine {

    /** Bounds how long the log waits for a copy: a fraction of a millisecond, or as long as one large pool takes. */
    private static final int INSTANCES_PER_TURN = 200;

    private static final byte[] NOT_ENCODED = {};
    private static final Duration LOCK_WAIT = Duration.ofMillis(500);
    private static final Duration STALLED_LOCK_WAIT = Duration.ofMillis(20);

    /** Fair, because otherwise a flood of reads would keep the lock among themselves and delay the log. */
    private final Lock stateLock = new ReentrantLock(true);

    private final CommandPipeline commandPipeline;
    private final RosterHolder rosterHolder;
    private final Outbox outbox;
    private final PublicKeyHolder keys;
    private final AppliedIndex appliedIndex = new AppliedIndex();
    private final List<ReplicaListener> listeners;
    private LeaseStateMachine machine = new LeaseStateMachine();
    private volatile long replayEnd;

    private volatile boolean hasAppliedEntry;

    /** When the last entry after the replay was applied. */
    private volatile OptionalLong lastEntryNanos = OptionalLong.empty();

    /**
     * Creates an empty state.
     *
     * @param changeListener receives every change
     * @param rosterHolder stores the replicated roster
     * @param outbox receives the events for webhooks
     * @param keys receives the keys for fencing tokens
     */
    public Replica(
            CommandPipeline commandPipeline,
            ChangeListener changeListener,
            Ticker ticker,
            RosterHolder rosterHolder,
            Outbox outbox,
            PublicKeyHolder keys) {
        this.commandPipeline = commandPipeline;
        this.rosterHolder = rosterHolder;
        this.outbox = outbox;
        this.keys = keys;
        commandPipeline.readStateFrom(this);
        // What follows from an entry, in this order:
        this.listeners = List.of(
                // The leader appends the next batch before anything else, and announces urgent changes to the
                // followers.
                commandPipeline,
                // Nudges, watches, long polls and the log file.
                new ChangeNotifier(changeListener),
                // The callers receive their results.
                entry -> entry.batch().ifPresent(batch -> batch.completed(entry)),
                // Followers that wait for the entry learn that it is committed.
                entry -> commandPipeline.notifyFollowers(),
                // The next tick is scheduled.
                ticker,
                // Linearizable reads that wait for the entry run.
                appliedIndex);
    }

    @Override
    public void replayEndsAt(long index) {
        replayEnd = index;
    }

    /**
     * Whether the state is an intermediate one of the replay. A node without a leader doesn't begin the replay, and can
     * still show its snapshot.
     */
    boolean isAmidReplay(long index) {
        return index < replayEnd && hasAppliedEntry;
    }

    @Override
    public void entriesArrived() {
        commandPipeline.entriesArrived();
    }

    @Override
    public void leadershipGained(Term term) {
        Leadership leadership = query(
                        state -> new Leadership(term, state.time(), state.nextDue(), state.initialCommand()))
                .result();
        listeners.forEach(listener -> listener.leadershipGained(leadership));
    }

    @Override
    public void leadershipLost() {
        listeners.forEach(ReplicaListener::leadershipLost);
    }

    @Override
    public void apply(long index, byte[] bytes, Optional<Proposal> proposal) {
        Optional<InFlightBatch> batch = proposal.map(InFlightBatch.class::cast);
        LogEntry logEntry = batch.map(InFlightBatch::logEntry).orElseGet(() -> LogEntryCodec.decode(bytes));
        RenewalListener renewalListener = batch.map(InFlightBatch::committed).orElse(RenewalListener.UNMEASURED);
        AppliedEntry applied;
        stateLock.lock();
        try {
            applied = apply(index, logEntry, renewalListener, batch);
        } finally {
            stateLock.unlock();
        }
        listeners.forEach(listener -> listener.applied(applied));
    }

    private AppliedEntry apply(
            long index, LogEntry logEntry, RenewalListener renewalListener, Optional<InFlightBatch> batch) {
        List<Change> changes = new ArrayList<>(0);
        List<CommandResult> commandResults =
                machine.apply(logEntry.entryTimestamp(), logEntry.commands(), changes::add, renewalListener);
        logEntry.roster()
                .ifPresent(next -> rosterHolder.replicated(rosterHolder
                        .history()
                        .after(next, logEntry.entryTimestamp().wallMillis())));
        outbox.applied(index, changes, logEntry.deliveryProgressUpdate());
        outbox.limitTo(machine.policy().stateBudget());
        Roster roster = rosterHolder.replicated();
        keys.applied(logEntry.keys(), roster, logEntry.roster().isPresent(), machine.time());
        appliedIndex.advanceTo(index);
        hasAppliedEntry = true;
        if (index > replayEnd) {
            lastEntryNanos = OptionalLong.of(commandPipeline.monotonicNanos());
        }
        return new AppliedEntry(index, machine.time(), machine.nextDue(), changes, commandResults, roster, batch);
    }

    @Override
    public SnapshotSource snapshot() {
        stateLock.lock();
        try {
            IncrementalSnapshot pools = machine.beginSnapshot(SnapshotCodec::encodePool);
            ReplicaSnapshot header =
                    new ReplicaSnapshot(pools.header(), rosterHolder.history(), outbox.snapshot(), keys.ring());
            return new ReplicaSnapshotSource(stateLock, pools, header);
        } finally {
            stateLock.unlock();
        }
    }

    @Override
    public void installSnapshot(long index, InputStream snapshot) throws IOException {
        discardState();
        SnapshotCodec.RestoredSnapshot<LeaseStateMachine> restored =
                SnapshotCodec.read(snapshot, LeaseStateMachine::from, LeaseStateMachine::restore);
        stateLock.lock();
        try {
            machine = restored.state();
            rosterHolder.replicated(restored.nodes());
            outbox.restore(restored.outbox());
            keys.restore(restored.keys());
            appliedIndex.advanceTo(index);
        } finally {
            stateLock.unlock();
        }
        listeners.forEach(
                listener -> listener.stateReplaced(index, restored.state().time()));
    }

    /**
     * Two full states would not fit into the heap. Until the snapshot is read, reads fail as on a node that has no state
     * yet; if it can't be read, the node stops.
     */
    private void discardState() {
        stateLock.lock();
        try {
            machine = new LeaseStateMachine();
            appliedIndex.advanceTo(0);
        } finally {
            stateLock.unlock();
        }
    }

    @Override
    public void verifySnapshot(InputStream snapshot) throws IOException {
        SnapshotCodec.verify(snapshot);
    }

    @Override
    public void requestEntry() {
        commandPipeline.appendTick();
    }

    /** Copies the whole state, and takes the lock for a few pools at a time. */
    StateCopy copy() {
        List<PoolSnapshot> copies = new ArrayList<>();
        // Each pool passes here once and under the lock: in its turn, or before it changes.
        QueryResult<IncrementalSnapshot> begun = query(state -> state.beginSnapshot(pool -> {
            copies.add(pool);
            return NOT_ENCODED;
        }));
        IncrementalSnapshot pools = begun.result();
        try {
            for (int taken = 0; taken < pools.pools(); ) {
                taken += query(state -> pools.next(INSTANCES_PER_TURN).size()).result();
            }
        } finally {
            stateLock.lock();
            try {
                pools.close();
            } finally {
                stateLock.unlock();
            }
        }
        copies.sort(Comparator.comparing(PoolSnapshot::name));
        return new StateCopy(begun.logIndex(), pools.header().with(copies));
    }

    /** Runs a query on the current state. */
    <T> QueryResult<T> query(Function<LeaseStateMachine, T> query) {
        stateLock.lock();
        try {
            return new QueryResult<>(appliedIndex.index(), query.apply(machine));
        } finally {
            stateLock.unlock();
        }
    }

    /** Like {@link #query}; empty if the state is in use. Never waits, so the caller may hold any lock. */
    <T> Optional<QueryResult<T>> queryIfUnused(Function<LeaseStateMachine, T> query) {
        if (!stateLock.tryLock()) {
            return Optional.empty();
        }
        try {
            return Optional.of(query(query));
        } finally {
            stateLock.unlock();
        }
    }

    /** Like {@link #query}; empty if this node is stalled and its apply thread keeps the state locked. */
    <T> Optional<QueryResult<T>> queryUnlessStalled(Function<LeaseStateMachine, T> query) {
        while (!Uninterruptibles.tryLockUninterruptibly(
                stateLock, commandPipeline.isStalled() ? STALLED_LOCK_WAIT : LOCK_WAIT)) {
            if (commandPipeline.isStalled()) {
                return Optional.empty();
            }
        }
        try {
            return Optional.of(query(query));
        } finally {
            stateLock.unlock();
        }
    }

    /** See {@link StateReader#ageOfState}. */
    Optional<Duration> ageOfState() {
        OptionalLong applied = lastEntryNanos;
        return applied.isPresent()
                ? Optional.of(Duration.ofNanos(commandPipeline.monotonicNanos() - applied.getAsLong()))
                : Optional.empty();
    }

    boolean knowsLeader() {
        return commandPipeline.knowsLeader();
    }

    AppliedIndex appliedIndex() {
        return appliedIndex;
    }

    /** Passes the changes of an entry on. Those of the replay are old, so to listeners it is like a snapshot. */
    private final class ChangeNotifier implements ReplicaListener {
        private final ChangeListener changeListener;
        private long lastReplayedIndex;

        ChangeNotifier(ChangeListener changeListener) {
            this.changeListener = changeListener;
        }

        @Override
        public void applied(AppliedEntry entry) {
            long end = replayEnd;
            if (entry.index() <= end) {
                lastReplayedIndex = entry.index();
            }
            if (entry.index() >= end && lastReplayedIndex != 0) {
                stateReplaced(lastReplayedIndex, entry.time());
            }
            if (entry.index() > end) {
                publish(entry);
            }
        }

        private void publish(AppliedEntry entry) {
            if (!entry.changes().isEmpty()) {
                changeListener.applied(entry.index(), entry.changes());
            }
            changeListener.commandsCompleted(entry.index(), entry.commandResults());
        }

        @Override
        public void stateReplaced(long index, ClusterTime time) {
            lastReplayedIndex = 0;
            changeListener.stateReplaced(index);
        }
    }

    /** Result of a query, with the last log entry that it reflects. */
    record QueryResult<T>(long logIndex, T result) {}

    /**
     * Snapshot of the state that is written while the log continues: takes the lock for a few pools at a time.
     *
     * @param stateLock the lock of the state, also held while {@code pools} are used
     */
    record ReplicaSnapshotSource(Lock stateLock, IncrementalSnapshot pools, ReplicaSnapshot header)
            implements SnapshotSource {

        @Override
        public void writeTo(OutputStream out) throws IOException {
            SnapshotCodec.write(header, pools.pools(), new PoolIterator(), out);
        }

        @Override
        public void close() {
            stateLock.lock();
            try {
                pools.close();
            } finally {
                stateLock.unlock();
            }
        }

        private final class PoolIterator implements Iterator<byte[]> {

            private Iterator<byte[]> taken = Collections.emptyIterator();

            @Override
            public boolean hasNext() {
                if (!taken.hasNext()) {
                    stateLock.lock();
                    try {
                        taken = pools.next(INSTANCES_PER_TURN).iterator();
                    } finally {
                        stateLock.unlock();
                    }
                }
                return taken.hasNext();
            }

            @Override
            public byte[] next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                return taken.next();
            }
        }
    }

    /**
     * Index of the last log entry that this node has applied, with the callers that wait for a later one. Safe for use by
     * any thread.
     */
    static final class AppliedIndex implements ReplicaListener {

        private static final Logger LOG = LoggerFactory.getLogger(AppliedIndex.class);

        private final TreeMap<Long, List<TimedWaiter>> waiters = new TreeMap<>();
        private volatile long index;

        /** Callback of a caller that waits for an entry. Exactly one method is called, once. */
        interface Waiter {
            void reached();

            void timedOut();
        }

        private record TimedWaiter(Waiter waiter, long deadlineNanos) {
            boolean isExpired(long nowNanos) {
                return deadlineNanos - nowNanos <= 0;
            }
        }

        long index() {
            return index;
        }

        /** Records that the state now includes {@code newIndex}. The waiters are notified later, without a lock. */
        void advanceTo(long newIndex) {
            index = newIndex;
        }

        @Override
        public void applied(AppliedEntry entry) {
            notifyWaiters();
        }

        @Override
        public void stateReplaced(long newIndex, ClusterTime time) {
            notifyWaiters();
        }

        private void notifyWaiters() {
            List<TimedWaiter> free = new ArrayList<>(0);
            synchronized (waiters) {
                while (!waiters.isEmpty() && waiters.firstKey() <= index) {
                    free.addAll(waiters.pollFirstEntry().getValue());
                }
            }
            free.forEach(each -> runGuarded(each.waiter()::reached));
        }

        /** Calls {@code waiter} when the entry {@code wanted} is applied, or at once if it has been. */
        void await(long wanted, long deadlineNanos, Waiter waiter) {
            synchronized (waiters) {
                waiters.computeIfAbsent(wanted, at -> new ArrayList<>(1)).add(new TimedWaiter(waiter, deadlineNanos));
            }
            notifyWaiters();
        }

        /** Fails the waiters whose deadline has passed. */
        void expireWaiters(long nowNanos) {
            List<TimedWaiter> late = new ArrayList<>(0);
            synchronized (waiters) {
                for (List<TimedWaiter> place : waiters.values()) {
                    place.stream().filter(each -> each.isExpired(nowNanos)).forEach(late::add);
                    place.removeIf(each -> each.isExpired(nowNanos));
                }
                waiters.values().removeIf(List::isEmpty);
            }
            late.forEach(each -> runGuarded(each.waiter()::timedOut));
        }

        /** Logs what a callback throws, so that it affects neither the log nor the next callback. */
        static void runGuarded(Runnable call) {
            try {
                call.run();
            } catch (RuntimeException e) {
                LOG.error("event=reader-not-answered", e);
            }
        }
    }
}
