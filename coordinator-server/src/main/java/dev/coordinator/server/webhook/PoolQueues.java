package dev.coordinator.server.webhook;

import dev.coordinator.lease.ChangeId;
import dev.coordinator.lease.PoolName;
import dev.coordinator.server.outbox.Outbox.QueuedEvent;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.TreeMap;

/**
 * Queues of all waiting events, one for each pool. A queue with events is ready, delayed, or taken. After an attempt to
 * send the first event of a taken queue, return the queue with {@link #removeHead} or {@link #retryLater}. For one
 * thread.
 */
final class PoolQueues {

    private record DelayedQueue(long until, long order, PoolQueue poolQueue) {}

    private final Map<PoolName, PoolQueue> poolQueues = new HashMap<>();
    private final Deque<PoolQueue> ready = new ArrayDeque<>();
    private final PriorityQueue<DelayedQueue> delayed =
            new PriorityQueue<>(Comparator.comparingLong(DelayedQueue::until).thenComparingLong(DelayedQueue::order));
    private final TreeMap<ChangeId, QueuedEvent> all = new TreeMap<>();
    private long order;

    void add(QueuedEvent queued) {
        all.put(queued.event().id(), queued);
        PoolName pool = queued.event().change().pool();
        PoolQueue poolQueue = poolQueues.get(pool);
        if (poolQueue == null) {
            poolQueue = new PoolQueue(pool);
            poolQueues.put(pool, poolQueue);
            ready.add(poolQueue);
        }
        poolQueue.add(queued);
    }

    /** Takes the next queue whose first event can be sent. */
    Optional<PoolQueue> take(long now) {
        while (!delayed.isEmpty() && delayed.peek().until() <= now) {
            ready.add(delayed.remove().poolQueue());
        }
        return Optional.ofNullable(ready.poll());
    }

    /** Removes the first event of a taken queue, and returns the queue. */
    void removeHead(PoolQueue poolQueue) {
        all.remove(poolQueue.removeHead().event().id());
        if (poolQueue.isEmpty()) {
            poolQueues.remove(poolQueue.pool());
        } else {
            ready.add(poolQueue);
        }
    }

    /** Returns a taken queue whose first event is to be sent again later. */
    void retryLater(PoolQueue poolQueue, long until) {
        delayed.add(new DelayedQueue(until, order++, poolQueue));
    }

    /** When the next delayed queue becomes ready. */
    OptionalLong nextDue() {
        return delayed.isEmpty()
                ? OptionalLong.empty()
                : OptionalLong.of(delayed.peek().until());
    }

    boolean isReady() {
        return !ready.isEmpty();
    }

    int size() {
        return all.size();
    }

    /** The first event in log order. */
    Optional<QueuedEvent> first() {
        return Optional.ofNullable(all.firstEntry()).map(Map.Entry::getValue);
    }

    /** All events in log order. */
    Collection<QueuedEvent> all() {
        return all.values();
    }

    /** Takes a queue whose first event arrived before {@code nanos}. */
    Optional<PoolQueue> takeOlder(long nanos) {
        Optional<PoolQueue> found =
                ready.stream().filter(poolQueue -> isOlder(poolQueue, nanos)).findFirst();
        found.ifPresent(ready::remove);
        if (found.isPresent()) {
            return found;
        }
        Optional<DelayedQueue> waiting = delayed.stream()
                .filter(each -> isOlder(each.poolQueue(), nanos))
                .findFirst();
        waiting.ifPresent(delayed::remove);
        return waiting.map(DelayedQueue::poolQueue);
    }

    private static boolean isOlder(PoolQueue poolQueue, long nanos) {
        return poolQueue.head().nanos() - nanos < 0;
    }

    /** Queue of the waiting events of one pool, in order. Only the first one is ever in flight. */
    static final class PoolQueue {

        private final PoolName pool;
        private final Deque<QueuedEvent> waiting = new ArrayDeque<>();
        private int failures;

        PoolQueue(PoolName pool) {
            this.pool = pool;
        }

        PoolName pool() {
            return pool;
        }

        void add(QueuedEvent queued) {
            waiting.add(queued);
        }

        QueuedEvent head() {
            return waiting.getFirst();
        }

        boolean isEmpty() {
            return waiting.isEmpty();
        }

        /** Removes the first event, which was delivered or given up. */
        QueuedEvent removeHead() {
            failures = 0;
            return waiting.removeFirst();
        }

        /** Counts another failure of the first event, and returns the number of its failures. */
        int countFailure() {
            return ++failures;
        }
    }
}
