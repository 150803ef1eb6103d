package dev.coordinator.common.net;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Queue of connections that wait for their TLS handshake. Used by one thread.
 *
 * <p>The newest comes first. Clients give up after some seconds, so under overload a queue in order of arrival would
 * serve only clients that are about to leave, and never recover. Addresses with several connections take turns behind
 * the others, so that one address can't keep the others waiting.
 */
final class HandshakeQueue<T> {

    private final Deque<String> turns = new ArrayDeque<>();
    private final Map<String, Deque<T>> byAddress = new HashMap<>();
    private final Predicate<T> isGone;

    /** @param isGone whether a connection was closed while it waited */
    HandshakeQueue(Predicate<T> isGone) {
        this.isGone = isGone;
    }

    void add(String address, T connection) {
        Deque<T> waiting = byAddress.get(address);
        if (waiting == null) {
            waiting = new ArrayDeque<>(1);
            byAddress.put(address, waiting);
            turns.addFirst(address);
        }
        waiting.addFirst(connection);
    }

    /** Removes the next connection that is still open. */
    Optional<T> poll() {
        for (String address = turns.poll(); address != null; address = turns.poll()) {
            Deque<T> waiting = byAddress.getOrDefault(address, new ArrayDeque<>(0));
            T next = waiting.poll();
            if (waiting.isEmpty()) {
                byAddress.remove(address);
            } else {
                turns.addLast(address);
            }
            if (next != null && !isGone.test(next)) {
                return Optional.of(next);
            }
        }
        return Optional.empty();
    }

    /** Forgets closed connections. While newer ones keep arriving, {@link #poll} never reaches them. */
    void removeGone() {
        byAddress.values().forEach(waiting -> waiting.removeIf(isGone));
        byAddress.values().removeIf(Deque::isEmpty);
        turns.removeIf(address -> !byAddress.containsKey(address));
    }

    boolean isEmpty() {
        return turns.isEmpty();
    }
}
