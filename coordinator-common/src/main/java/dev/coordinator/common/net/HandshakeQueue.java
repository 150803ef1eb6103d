package dev.coordinator.common.net;

import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Queue of connections that wait for their TLS handshake. Used by one thread.
 *
 * <p>The oldest comes first, which keeps the longest wait short. But clients give up after some seconds, so under overload
 * that order would serve only clients that are about to leave, and never recover. So once a connection has waited for a
 * second, or its client has given up sooner, new connections go to the front, until the queue is empty. Addresses with
 * several connections take turns behind the others, so that one address can't keep the others waiting.
 *
 * <p>It isn't enough to wait for clients to give up: the first ones do so after their handshake, where the queue doesn't
 * see it.
 */
final class HandshakeQueue<T> {

    /**
     * Clients wait 5 s by default, and under overload the handshake and the first call need most of that. If the order
     * changed only when clients give up here, the handshakes of the seconds before would all be wasted.
     */
    private static final Duration LONG_WAIT = Duration.ofSeconds(1);

    private record Arrival<T>(T connection, long addedNanos) {}

    private record Turn<T>(String address, Deque<Arrival<T>> waiting) {}

    private final Deque<Turn<T>> turns = new ArrayDeque<>();
    private final Map<String, Deque<Arrival<T>>> byAddress = new HashMap<>();
    private final Predicate<Arrival<T>> isGone;
    private final Time time;
    private boolean isOverloaded;
    private int size;

    /** @param isGone whether a connection was closed while it waited */
    HandshakeQueue(Predicate<T> isGone, Time time) {
        this.isGone = arrival -> isGone.test(arrival.connection());
        this.time = time;
    }

    void add(String address, T connection) {
        isOverloaded &= !isEmpty();
        Deque<Arrival<T>> waiting = byAddress.getOrDefault(address, new ArrayDeque<>(0));
        dropGone(waiting);
        // A client that has given up and tries again is new. Its earlier turn stays empty.
        if (waiting.isEmpty()) {
            waiting = new ArrayDeque<>(1);
            byAddress.put(address, waiting);
            join(turns, new Turn<>(address, waiting));
        }
        join(waiting, new Arrival<>(connection, time.nanoTime()));
        size++;
    }

    private <E> void join(Deque<E> queue, E newcomer) {
        if (isOverloaded) {
            queue.addFirst(newcomer);
        } else {
            queue.addLast(newcomer);
        }
    }

    /**
     * Removes the next connection that is still open.
     *
     * @param admit whether a connection of this address may begin; if so, the caller receives one
     */
    Optional<T> poll(Predicate<String> admit) {
        List<Turn<T>> refused = new ArrayList<>();
        Arrival<T> next = null;
        while (next == null && !turns.isEmpty()) {
            Turn<T> turn = turns.removeFirst();
            Deque<Arrival<T>> waiting = turn.waiting();
            dropGone(waiting);
            if (!waiting.isEmpty() && !admit.test(turn.address())) {
                refused.add(turn);
                continue;
            }
            next = waiting.poll();
            if (waiting.isEmpty()) {
                byAddress.remove(turn.address(), waiting);
            } else {
                turns.addLast(turn);
            }
        }
        refused.reversed().forEach(turns::addFirst);
        if (next == null) {
            return Optional.empty();
        }
        size--;
        isOverloaded |= time.nanoTime() - next.addedNanos() >= LONG_WAIT.toNanos();
        return Optional.of(next.connection());
    }

    private void dropGone(Deque<Arrival<T>> waiting) {
        while (!waiting.isEmpty() && isGone.test(waiting.getFirst())) {
            waiting.removeFirst();
            size--;
            isOverloaded = true;
        }
    }

    /** Forgets closed connections. While newer ones keep arriving, {@link #poll} never reaches them. */
    void removeGone() {
        byAddress.values().forEach(waiting -> isOverloaded |= waiting.removeIf(isGone));
        byAddress.values().removeIf(Deque::isEmpty);
        turns.removeIf(turn -> turn.waiting().isEmpty());
        size = byAddress.values().stream().mapToInt(Deque::size).sum();
    }

    /** Includes closed connections that were not noticed yet. */
    int size() {
        return size;
    }

    boolean isEmpty() {
        return turns.isEmpty();
    }
}
