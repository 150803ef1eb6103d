package dev.coordinator.server.raft;

import dev.coordinator.server.membership.ProgressRule;

/**
 * Committed entries that wait to be applied, as one piece of work. A node can fall minutes behind although no single
 * entry is slow. If it were elected, it could serve nothing until it had caught up.
 */
final class ApplyBacklog {

    /** A busy node is behind for a moment. Counted in samples, so that a pause of the machine doesn't count. */
    private static final int TOLERATED_SAMPLES = 10;

    private static final int SAMPLES_PER_REST = (int) ProgressRule.RESTING_PERIOD.dividedBy(ProgressRule.PERIOD);

    private long targetIndex;
    private boolean isBehind;
    private int samples;
    private volatile long current = WorkMarker.IDLE;

    /**
     * Takes a sample; called by one thread. The work is to apply what was committed when it began.
     *
     * @param hasRested whether the node has rested since the last sample, which then counts for those that were left out
     */
    void observe(long committedIndex, long appliedIndex, boolean hasRested) {
        isBehind = appliedIndex < targetIndex;
        if (!isBehind) {
            targetIndex = committedIndex;
            samples = 0;
        }
        samples = Math.min(TOLERATED_SAMPLES, samples + (hasRested ? SAMPLES_PER_REST : 1));
        current = samples == TOLERATED_SAMPLES ? targetIndex : WorkMarker.IDLE;
    }

    /** Whether entries that were committed at the previous sample are still not applied. */
    boolean isBehind() {
        return isBehind;
    }

    /** Number of the work in progress, as of a {@link WorkMarker}. */
    long current() {
        return current;
    }
}
