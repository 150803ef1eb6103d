package dev.coordinator.client.internal;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Queues of the guarded calls that have waited for the role, one for each wrapper. They run in their order, one at a time,
 * and new calls queue behind them. The client and the Spring starter share this rule. Thread-safe.
 *
 * <p>It has no clock: a caller waits for its {@link Place#turn} until {@link #LIMIT}, and then calls {@link #dissolve}.
 */
public final class StartQueue {

    /** Time after the start at which no call waits any more. */
    public static final Duration LIMIT = Duration.ofSeconds(20);

    /** No queue is empty. */
    private final Map<Object, Deque<Place>> queues = new ConcurrentHashMap<>();

    /**
     * Returns the place of a call that must wait; empty if it may begin at once.
     *
     * @param wrapper the same for all calls of one job
     */
    public Optional<Place> enter(Object wrapper, boolean awaitsRole) {
        return awaitsRole || queues.containsKey(wrapper) ? Optional.of(add(wrapper)) : Optional.empty();
    }

    private synchronized Place add(Object wrapper) {
        Deque<Place> queue = queues.computeIfAbsent(wrapper, key -> new ArrayDeque<>());
        Place place = new Place(wrapper);
        queue.add(place);
        queue.element().turn.complete(null);
        return place;
    }

    /** Gives all calls their turn, at the limit or because the work must stop. */
    public synchronized void dissolve() {
        List<Place> places = queues.values().stream().flatMap(Deque::stream).toList();
        queues.clear();
        places.forEach(place -> place.turn.complete(null));
    }

    private synchronized void remove(Place place) {
        Deque<Place> queue = queues.get(place.wrapper);
        if (queue == null || !queue.remove(place)) {
            return;
        }
        if (queue.isEmpty()) {
            queues.remove(place.wrapper);
        } else {
            queue.element().turn.complete(null);
        }
    }

    /** Place of a call in its queue. Close it when the call has returned or is skipped. */
    public final class Place implements AutoCloseable {

        private final Object wrapper;
        private final CompletableFuture<Void> turn = new CompletableFuture<>();

        private Place(Object wrapper) {
            this.wrapper = wrapper;
        }

        /** Completes when the earlier calls have ended. Wait for the role first. */
        public CompletableFuture<Void> turn() {
            return turn;
        }

        @Override
        public void close() {
            remove(this);
        }
    }
}
