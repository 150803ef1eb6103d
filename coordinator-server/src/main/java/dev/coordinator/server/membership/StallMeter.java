package dev.coordinator.server.membership;

import java.util.OptionalLong;

/**
 * Meter of how long one part of a node has been held up: by one piece of work that does not end, or by several slow
 * ones in a row.
 */
final class StallMeter {

    private final long slowNanos;
    private final long forgetNanos;
    private OptionalLong work = OptionalLong.empty();
    private long waitNanos;

    /** Rests of the node in which the work in progress may already have been waiting. */
    private long unwatchedNanos;

    private long totalNanos;
    private long sinceSlowNanos;

    /**
     * @param slowNanos duration from which a piece of work is slow
     * @param forgetNanos time without slow work after which the total begins at zero again
     */
    StallMeter(long slowNanos, long forgetNanos) {
        this.slowNanos = slowNanos;
        this.forgetNanos = forgetNanos;
    }

    /**
     * @param current number of the work in progress
     * @param elapsedNanos time since the last call, without the rest
     * @param restedNanos the part of that time in which the node rested. It is added once the work is slow without it,
     *     so that a rest neither delays the notice of a hang nor makes work slow
     */
    void observe(OptionalLong current, long elapsedNanos, long restedNanos) {
        boolean continues = current.isPresent() && current.equals(work);
        boolean wasSlow = continues && isSlow();
        work = current;
        waitNanos = continues ? waitNanos + elapsedNanos : 0;
        unwatchedNanos = (continues ? unwatchedNanos : 0) + restedNanos;
        if (isSlow()) {
            waitNanos += unwatchedNanos;
            totalNanos += wasSlow ? elapsedNanos + unwatchedNanos : waitNanos;
            unwatchedNanos = 0;
            sinceSlowNanos = 0;
        } else {
            sinceSlowNanos += elapsedNanos + restedNanos;
            totalNanos = sinceSlowNanos >= forgetNanos ? 0 : totalNanos;
        }
    }

    /** Whether the work in progress is slow. */
    boolean isSlow() {
        return waitNanos >= slowNanos;
    }

    /** Whether the work in progress would be slow if it had begun when the node began to rest. */
    boolean mayBeSlow() {
        return waitNanos > 0 && unwatchedNanos > 0 && waitNanos + unwatchedNanos >= slowNanos;
    }

    /** Duration of the work in progress. */
    long waitNanos() {
        return waitNanos;
    }

    /** Duration of the recent slow work, that in progress included. */
    long totalNanos() {
        return totalNanos;
    }
}
