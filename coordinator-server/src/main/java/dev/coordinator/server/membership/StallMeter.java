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
     * @param elapsedNanos time since the last call
     */
    void observe(OptionalLong current, long elapsedNanos) {
        boolean continues = current.isPresent() && current.equals(work);
        boolean wasSlow = continues && isSlow();
        work = current;
        waitNanos = continues ? waitNanos + elapsedNanos : 0;
        if (isSlow()) {
            totalNanos += wasSlow ? elapsedNanos : waitNanos;
            sinceSlowNanos = 0;
        } else {
            sinceSlowNanos += elapsedNanos;
            totalNanos = sinceSlowNanos >= forgetNanos ? 0 : totalNanos;
        }
    }

    /** Whether the work in progress is slow. */
    boolean isSlow() {
        return waitNanos >= slowNanos;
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
