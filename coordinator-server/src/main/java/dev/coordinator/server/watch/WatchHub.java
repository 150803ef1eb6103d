package dev.coordinator.server.watch;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.ChangeId;
import dev.coordinator.lease.PoolName;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Publisher of pool changes: sends each watcher the changes of the pools that it watches, in log order and exactly
 * once.
 *
 * <p>The thread that applies the log only adds changes to a buffer. The hub's own thread reads them and sends them to
 * the watchers, to each at its own speed. A watcher that falls too far behind is disconnected, and can resume with its
 * cursor, on this node or on another.
 *
 * <p>Thread-safe.
 */
public final class WatchHub implements AutoCloseable {

    /** Watchers that the hub's thread has not notified within this time are not notified. */
    private static final Duration CLOSING_TIME = Duration.ofSeconds(2);

    private final String clusterId;
    private final WatchLimits limits;
    private final ChangeBuffer buffer;
    private final SubscriptionIndex subscriptions = new SubscriptionIndex();
    private final InitialStateTurns turns = new InitialStateTurns(this::execute);
    private final AtomicInteger watches = new AtomicInteger();
    private final AtomicBoolean dispatchPending = new AtomicBoolean();
    private final ThreadPoolExecutor thread;
    private final Time time;
    private volatile long dispatched;

    public WatchHub(String clusterId, WatchLimits limits, Time time) {
        this.time = time;
        this.clusterId = clusterId;
        this.limits = limits;
        this.buffer = new ChangeBuffer(limits.bufferedChanges());
        this.thread = new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                Thread.ofPlatform().daemon().name("watch-hub").factory(),
                new ThreadPoolExecutor.DiscardPolicy());
        // If the first task started the thread just as the hub closes, the JDK would drop that thread, and leave the
        // queued tasks without one.
        thread.prestartCoreThread();
    }

    /** Must be called for each log entry with changes, in log order and from one thread. Does not block. */
    public void applied(long logIndex, List<Change> changes) {
        buffer.append(logIndex, changes);
        if (dispatchPending.compareAndSet(false, true)) {
            execute(this::dispatchAll);
        }
    }

    /**
     * Must be called when a snapshot has replaced the state, with all changes up to {@code logIndex}. See
     * {@link #applied}.
     */
    public void stateReplaced(long logIndex) {
        buffer.clear(logIndex);
        execute(() -> subscriptions.all().forEach(each -> each.stateReplaced(logIndex)));
    }

    /**
     * Starts a watch.
     *
     * @param cursor position to resume from; empty: the current state first, then all changes
     * @return empty if the maximum number of watches is reached, or if the hub is closed, of which the watcher is
     *     notified
     */
    public Optional<Watch> subscribe(WatchFilter filter, Optional<WatchCursor> cursor, Watcher watcher) {
        if (thread.isShutdown()) {
            watcher.hubClosed();
            return Optional.empty();
        }
        if (watches.incrementAndGet() > limits.watches()) {
            watches.decrementAndGet();
            return Optional.empty();
        }
        Subscription subscription = new Subscription(this, buffer, turns, filter, watcher);
        execute(() -> {
            subscriptions.add(subscription);
            subscription.start(cursor);
        });
        return Optional.of(new Watch(subscription));
    }

    /** Cursor for a watch of the changes after this log entry. */
    public WatchCursor cursorAfter(long logIndex) {
        return cursor(ChangeId.after(logIndex));
    }

    /** Maximum number of watches. */
    public int maxWatches() {
        return limits.watches();
    }

    /** Number of open watches. */
    public int openWatches() {
        return watches.get();
    }

    /** Ends all watches and notifies the watchers. */
    public void endWatches() {
        execute(() -> subscriptions.all().forEach(each -> {
            remove(each);
            each.close();
        }));
    }

    /** Like {@link #endWatches}; later changes are ignored. */
    @Override
    public void close() {
        endWatches();
        thread.shutdown();
        try {
            if (!time.await(CLOSING_TIME, thread::awaitTermination)) {
                thread.shutdownNow();
            }
        } catch (InterruptedException _) {
            thread.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }

    private void dispatchAll() {
        dispatchPending.set(false);
        while (dispatched < buffer.end()) {
            long number = dispatched;
            dispatched = number + 1;
            buffer.get(number)
                    .ifPresentOrElse(
                            each -> subscriptions
                                    .matching(each.change().pool())
                                    .forEach(one -> one.changeAvailable(number)),
                            () -> subscriptions.all().forEach(one -> one.changeAvailable(number)));
        }
    }

    /** Number of the first change that was not dispatched to the watches yet. */
    long dispatched() {
        return dispatched;
    }

    int backlog() {
        return limits.backlog();
    }

    boolean isOfThisCluster(WatchCursor cursor) {
        return cursor.clusterId().equals(clusterId);
    }

    WatchCursor cursor(ChangeId streamPosition) {
        return new WatchCursor(clusterId, streamPosition);
    }

    /** Runs a task on the hub's thread. After {@link #close} tasks are dropped. */
    void execute(Runnable task) {
        thread.execute(task);
    }

    void remove(Subscription subscription) {
        subscription.end();
        if (subscriptions.remove(subscription)) {
            watches.decrementAndGet();
        }
    }

    /** Handle of a running watch. Thread-safe; never blocks. */
    public final class Watch {

        private final Subscription subscription;
        private final AtomicBoolean readyPending = new AtomicBoolean();

        private Watch(Subscription subscription) {
            this.subscription = subscription;
        }

        /** Must be called when the watcher is ready for messages again. */
        public void ready() {
            if (readyPending.compareAndSet(false, true)) {
                execute(() -> {
                    readyPending.set(false);
                    subscription.sendAvailable();
                });
            }
        }

        /** Ends the watch. The watcher may still receive messages that are being sent. */
        public void cancel() {
            execute(() -> remove(subscription));
        }
    }

    /**
     * Limits of the watches of a node.
     *
     * @param watches maximum number of open watches
     * @param backlog maximum number of unsent changes before a watcher is disconnected
     * @param bufferedChanges number of buffered changes, from which watches can resume
     */
    public record WatchLimits(int watches, int backlog, int bufferedChanges) {

        /** Default number of buffered changes. */
        public static final int DEFAULT_BUFFERED_CHANGES = 65_536;

        public WatchLimits {
            if (watches < 1 || backlog < 1 || bufferedChanges < 1) {
                throw new IllegalArgumentException("all limits of watches must be at least 1: " + watches + " watches, "
                        + backlog + " unsent changes, " + bufferedChanges + " buffered changes");
            }
        }
    }

    /**
     * Index of subscriptions by pool, so that a change does not have to check all of them. Used only by the thread of
     * the hub.
     */
    static final class SubscriptionIndex {

        private final Set<Subscription> all = new LinkedHashSet<>();
        private final Map<WatchFilter, Set<Subscription>> byFilter = new HashMap<>();
        private final Map<String, WatchFilter> prefixes = new HashMap<>();

        void add(Subscription subscription) {
            all.add(subscription);
            WatchFilter filter = subscription.filter();
            byFilter.computeIfAbsent(filter, _ -> new LinkedHashSet<>()).add(subscription);
            if (filter instanceof WatchFilter.Prefix starts) {
                prefixes.put(starts.prefix(), filter);
            }
        }

        /** Removes a subscription; returns whether it was present. */
        boolean remove(Subscription subscription) {
            WatchFilter filter = subscription.filter();
            Set<Subscription> same = byFilter.getOrDefault(filter, Set.of());
            if (!all.remove(subscription) || !same.remove(subscription)) {
                return false;
            }
            if (same.isEmpty()) {
                byFilter.remove(filter);
                if (filter instanceof WatchFilter.Prefix starts) {
                    prefixes.remove(starts.prefix());
                }
            }
            return true;
        }

        /** Returns a copy of the subscriptions to a pool, so that they may be removed during the iteration. */
        List<Subscription> matching(PoolName pool) {
            List<Subscription> found = new ArrayList<>(byFilter.getOrDefault(new WatchFilter.OnePool(pool), Set.of()));
            prefixes.forEach((prefix, filter) -> {
                if (pool.value().startsWith(prefix)) {
                    found.addAll(byFilter.getOrDefault(filter, Set.of()));
                }
            });
            return found;
        }

        List<Subscription> all() {
            return List.copyOf(all);
        }
    }

    /** Filter of a watch by pool. */
    public sealed interface WatchFilter {

        boolean matches(PoolName pool);

        /** Exactly one pool. */
        record OnePool(PoolName pool) implements WatchFilter {
            @Override
            public boolean matches(PoolName other) {
                return pool.equals(other);
            }
        }

        /** All pools whose name starts with the prefix; an empty prefix matches all pools. */
        record Prefix(String prefix) implements WatchFilter {
            @Override
            public boolean matches(PoolName pool) {
                return pool.value().startsWith(prefix);
            }
        }
    }

    /**
     * Ring buffer of the latest changes, in log order. The oldest are overwritten first.
     *
     * <p>Each change has a consecutive number, which is local to this node. Written by one thread and read by another; the
     * lock is only held for a few instructions.
     */
    static final class ChangeBuffer {

        /** Change with its position in the log. */
        record BufferedChange(ChangeId streamPosition, Change change) {}

        private final BufferedChange[] slots;
        private long first;
        private long end;
        private ChangeId known = ChangeId.after(0);
        private long replacedAt;

        ChangeBuffer(int capacity) {
            slots = new BufferedChange[capacity];
        }

        synchronized void append(long logIndex, List<Change> changes) {
            int ordinal = 0;
            for (Change change : changes) {
                if (end - first == slots.length) {
                    known = slots[slot(first)].streamPosition().next();
                    first++;
                }
                slots[slot(end)] = new BufferedChange(new ChangeId(logIndex, ordinal++), change);
                end++;
            }
        }

        /** Clears the buffer, because a snapshot has replaced all changes up to {@code logIndex}. */
        synchronized void clear(long logIndex) {
            first = end;
            known = ChangeId.after(logIndex);
            replacedAt = logIndex;
        }

        /** Returns the change with this number; empty if it was overwritten or does not exist yet. */
        synchronized Optional<BufferedChange> get(long number) {
            return number >= first && number < end ? Optional.of(slots[slot(number)]) : Optional.empty();
        }

        /** Number of the next change. */
        synchronized long end() {
            return end;
        }

        /** Whether the buffer contains all changes from {@code place} on. */
        synchronized boolean hasAllFrom(ChangeId streamPosition) {
            return !streamPosition.isBefore(known);
        }

        /** Whether {@code place} is part of the log that a snapshot has replaced. */
        synchronized boolean isReplacedBySnapshot(ChangeId streamPosition) {
            return streamPosition.index() <= replacedAt;
        }

        /** Number of the first change from {@code place} on. */
        synchronized long firstNumberFrom(ChangeId streamPosition) {
            long low = first;
            long high = end;
            while (low < high) {
                long middle = (low + high) >>> 1;
                if (slots[slot(middle)].streamPosition().isBefore(streamPosition)) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return low;
        }

        private int slot(long number) {
            return (int) (number % slots.length);
        }
    }
}
