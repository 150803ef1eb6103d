package dev.coordinator.lease;

import java.util.Optional;

/**
 * Switchover that an operator has scheduled. It runs once or is dropped.
 *
 * @param to the next primary; empty: the instance that ranks best at that time
 * @param due start in cluster time, which decides
 * @param atWallMillis start by the leader's wall clock, as read when the switchover was requested
 * @param sinceWallMillis time of the request, by the same clock
 */
public record ScheduledSwitchover(
        Optional<InstanceId> to, ClusterTime due, long atWallMillis, long sinceWallMillis, Requester requester) {

    /** Maximum time from the request to the start. */
    public static final long MAX_AHEAD_MILLIS = 30L * 24 * 3_600_000;

    /** A switchover that is later than this by the wall clock is dropped, because operators no longer expect it. */
    public static final long MAX_LATE_MILLIS = 300_000;

    boolean isOverdue(long wallMillis) {
        return wallMillis - atWallMillis > MAX_LATE_MILLIS;
    }
}
