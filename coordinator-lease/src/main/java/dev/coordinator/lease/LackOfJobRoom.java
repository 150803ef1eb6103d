package dev.coordinator.lease;

/**
 * A primary's write that was rejected only because the rules in force have no {@link JobRoom}. Not part of the replicated
 * state.
 */
record LackOfJobRoom(PoolName pool, ClusterTime noticed) {

    /** A primary repeats such a write each second. */
    private static final long LASTS_MILLIS = 60_000;

    boolean lastsAt(ClusterTime now) {
        return noticed.plusMillis(LASTS_MILLIS).isAfter(now);
    }
}
