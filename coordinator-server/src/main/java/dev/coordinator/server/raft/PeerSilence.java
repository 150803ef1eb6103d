package dev.coordinator.server.raft;

import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.Optional;

/**
 * Time for which no other node has sent a request to this one. Thread-safe.
 *
 * <p>Raft needs only the connections that the leader opens. But followers forward check-ins on connections of their own.
 * So a leader behind a firewall, or at an address that the others don't know, remains leader while no follower serves.
 */
final class PeerSilence {

    private final Time time;
    private volatile Optional<Duration> longestPause = Optional.empty();
    private volatile long sinceNanos;

    PeerSilence(Time time) {
        this.time = time;
        this.sinceNanos = time.nanoTime();
    }

    /** Sets how long a node that can reach this one pauses between requests at most. Until then, no silence is too long. */
    void expectRequestsEvery(Duration pause) {
        recordRequest();
        longestPause = Optional.of(pause);
    }

    void recordRequest() {
        sinceNanos = time.nanoTime();
    }

    /** Whether the other nodes seem unable to connect to this one. */
    boolean isTooLong() {
        return longestPause
                .filter(pause -> time.since(sinceNanos).compareTo(pause) > 0)
                .isPresent();
    }
}
