package dev.coordinator.lease;

/**
 * The terms of a pool that have failed since its last good one. Each {@link Instance} knows its own latest failure, and
 * {@link FailedTermRules} changes both.
 *
 * @param count all of them, which decides whether they affect the ranking
 * @param inARow those since work has last ended in order, or has {@linkplain #recoveryMillis lasted}. Only for reports
 * @param lastEpoch of the latest one
 * @param lastEnd of the latest one
 * @param longestWorkMillis how long the work ran in the longest one. The first one doesn't count: it may have been good
 * @param workingSince start of the work in the current term; {@link ClusterTime#NEVER} if there is none
 * @param workedMillis how long the work has run in the terms that have ended since the latest failed one. Since version 10
 *     of the rules
 */
public record FailedTerms(
        int count,
        int inARow,
        long lastEpoch,
        ClusterTime lastEnd,
        long longestWorkMillis,
        ClusterTime workingSince,
        long workedMillis) {

    public static final FailedTerms NONE = new FailedTerms(0, 0, 0, ClusterTime.ZERO, 0, ClusterTime.NEVER, 0);

    /** After a single failure, a restart in the same place is the quickest repair. */
    private static final int MIN_FOR_RANKING = 2;

    /** A drill kills one primary, and perhaps the next. */
    private static final int MIN_FOR_REPORT = 3;

    private static final long MIN_RECOVERY_MILLIS = 120_000;

    boolean isEmpty() {
        return count == 0;
    }

    boolean affectsRanking() {
        return count >= MIN_FOR_RANKING;
    }

    /** Whether the pool keeps failing. A pool that stays without a primary has stopped to do so. */
    boolean keepsFailing(ClusterTime now, boolean hasPrimary) {
        return inARow >= MIN_FOR_REPORT && (hasPrimary || !hasRecoveredSince(lastEnd, now));
    }

    boolean hasRecoveredSince(ClusterTime since, ClusterTime now) {
        return now.millisSince(since) >= recoveryMillis();
    }

    /** Time without a failure that ends the report. Work that fails every five minutes must not end it in each term. */
    private long recoveryMillis() {
        return Math.max(MIN_RECOVERY_MILLIS, 2 * longestWorkMillis);
    }

    boolean isWorking() {
        return !workingSince.equals(ClusterTime.NEVER);
    }

    FailedTerms withFailure(LeaseEpoch epoch, ClusterTime now, long workMillis) {
        return new FailedTerms(
                oneMore(count),
                oneMore(inARow),
                epoch.number(),
                now,
                Math.max(longestWorkMillis, workMillis),
                ClusterTime.NEVER,
                0);
    }

    private static int oneMore(int number) {
        return Math.min(number, Integer.MAX_VALUE - 1) + 1;
    }

    FailedTerms withWorkSince(ClusterTime since) {
        return isEmpty()
                ? this
                : new FailedTerms(count, inARow, lastEpoch, lastEnd, longestWorkMillis, since, workedMillis);
    }

    FailedTerms plusWork(long millis) {
        return isEmpty()
                ? this
                : new FailedTerms(
                        count, inARow, lastEpoch, lastEnd, longestWorkMillis, workingSince, workedMillis + millis);
    }

    FailedTerms withoutWork() {
        return withWorkSince(ClusterTime.NEVER);
    }

    FailedTerms recovered() {
        return inARow == 0
                ? this
                : new FailedTerms(count, 0, lastEpoch, lastEnd, longestWorkMillis, workingSince, workedMillis);
    }
}
