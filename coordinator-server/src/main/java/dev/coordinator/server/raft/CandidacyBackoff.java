package dev.coordinator.server.raft;

import java.time.Duration;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Random delay of a node that has stood for election twice in a row. Thread-safe. Times are those of
 * {@link System#nanoTime}.
 *
 * <p>Two nodes split the vote if they stand within the time that a message needs between them. Their timers differ by
 * an eighth of the election timeout at most, so that a dead leader is replaced soon. Between distant nodes that is too
 * little: they would split the vote again and again.
 */
final class CandidacyBackoff {

    /** One split vote is common between close nodes too, and their timers are enough to resolve it. */
    private static final int DELAYED_AFTER = 2;

    /** Longer than a round with the longest delay. */
    private static final int TIMEOUTS_REMEMBERED = 5;

    private final long timeoutNanos;
    private final RandomGenerator random;
    private long latestTerm;
    private long latestNanos;
    private int inARow;

    CandidacyBackoff(Duration electionTimeout, RandomGenerator random) {
        this.timeoutNanos = electionTimeout.toNanos();
        this.random = random;
    }

    /** Records that this node asks another one for its vote. */
    synchronized void recordCandidacy(long term, long nowNanos) {
        if (term != latestTerm) {
            inARow = isRecent(nowNanos) ? Math.min(DELAYED_AFTER, inARow + 1) : 1;
            latestTerm = term;
            latestNanos = nowNanos;
        }
    }

    /** How long to wait before this node asks whether it may stand again. */
    synchronized Duration delay(long nowNanos) {
        return Duration.ofNanos(inARow == DELAYED_AFTER && isRecent(nowNanos) ? random.nextLong(timeoutNanos) : 0);
    }

    /** Time since this node has last stood; empty if it never has. */
    synchronized Optional<Duration> sinceCandidacy(long nowNanos) {
        return inARow > 0 ? Optional.of(Duration.ofNanos(nowNanos - latestNanos)) : Optional.empty();
    }

    private boolean isRecent(long nowNanos) {
        return nowNanos - latestNanos < TIMEOUTS_REMEMBERED * timeoutNanos;
    }
}
