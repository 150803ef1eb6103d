package dev.coordinator.server.raft;

/**
 * Committed entries that wait to be applied, as one piece of work. A node can fall minutes behind although no single
 * entry is slow. If it were elected, it could serve nothing until it had caught up.
 */
final class ApplyBacklog {

    /** A busy node is behind for a moment. Counted in samples, so that a pause of the machine doesn't count. */
    private static final int TOLERATED_SAMPLES = 10;

    private long targetIndex;
    private int samples;
    private volatile long current = WorkMarker.IDLE;

    /** Takes a sample; called by one thread. The work is to apply what was committed when it began. */
    void observe(long committedIndex, long appliedIndex) {
        if (appliedIndex >= targetIndex) {
            targetIndex = committedIndex;
            samples = 0;
        }
        samples = Math.min(TOLERATED_SAMPLES, samples + 1);
        current = samples == TOLERATED_SAMPLES ? targetIndex : WorkMarker.IDLE;
    }

    /** Number of the work in progress, as of a {@link WorkMarker}. */
    long current() {
        return current;
    }
}
