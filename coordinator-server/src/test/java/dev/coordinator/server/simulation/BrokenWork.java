package dev.coordinator.server.simulation;

/**
 * Work that fails in every term of its instance.
 *
 * @param failsAfterMillis from the start of the term
 * @param restartMillis how long a crashed process is gone
 */
record BrokenWork(Failure failure, long failsAfterMillis, long restartMillis) {

    /** How the cluster learns of it. */
    enum Failure {
        /** The work throws, and the client library reports that. */
        REPORTED,
        /** The process crashes. Its successor reports that if it has a state file; otherwise the lease expires. */
        CRASH,
        /** The process crashes, and its agent reports that. */
        CRASH_WITH_AGENT
    }

    static BrokenWork drawn(SeededRandom random) {
        return new BrokenWork(
                random.oneOf(Failure.values()),
                random.percent(50) ? random.between(1, 2_000) : random.between(2_000, 25_000),
                random.between(1, random.oneOf(100L, 5_000L)));
    }
}
