package dev.coordinator.server.simulation;

/**
 * The way in which the work of an instance fails.
 *
 * @param failsAfterMillis from the start of the term
 * @param restartMillis how long a crashed process is gone
 * @param returnsUnderNewId after a crash, as a new pod does
 */
record BrokenWork(Failure failure, long failsAfterMillis, long restartMillis, boolean returnsUnderNewId) {

    /** How the cluster learns of it. */
    enum Failure {
        /** The work throws, and the client library reports that. */
        REPORTED,
        /** The process crashes. Its successor reports that if it has a state file; otherwise the lease expires. */
        CRASH,
        /** The process crashes, and its agent reports that. */
        CRASH_WITH_AGENT,
        /** A program crashes, and its supervisor leaves the pool. */
        CRASH_AND_LEAVE
    }

    static BrokenWork drawn(SeededRandom random) {
        return new BrokenWork(
                random.oneOf(Failure.values()),
                random.percent(50) ? random.between(1, 2_000) : random.between(2_000, 25_000),
                random.between(1, random.oneOf(100L, 5_000L)),
                random.percent(50));
    }

    BrokenWork withSameId() {
        return new BrokenWork(failure, failsAfterMillis, restartMillis, false);
    }
}
