package dev.coordinator.server.replication;

import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import dev.coordinator.time.Time;

/**
 * Clock from which the leader takes the timestamps of log entries.
 *
 * <p>A timestamp is the cluster time that was applied when the leadership began, plus the progress of the monotonic
 * clock since then. It is never more than {@link #MAX_AHEAD_MILLIS} past the last applied timestamp. Time beyond that,
 * after a stalled quorum or a suspended node, is dropped and not made up for later. So cluster time never runs faster
 * than the clock, and no lease ends early (S5, S6). Guarded by its owner's lock.
 */
final class LeaderClock {

    /** Maximum distance between a timestamp and the last applied one. */
    static final long MAX_AHEAD_MILLIS = 2_000;

    private final Time time;
    private ClusterTime base = ClusterTime.ZERO;
    private long baseNanos;

    LeaderClock(Time time) {
        this.time = time;
    }

    /** Starts a leadership, after all earlier entries have been applied. */
    void start(ClusterTime applied) {
        base = applied;
        baseNanos = time.nanoTime();
    }

    /** Timestamp for a batch that is being closed now. */
    EntryTimestamp nextTimestamp(ClusterTime applied) {
        ClusterTime reading = estimatedTime();
        ClusterTime limit = applied.plusMillis(MAX_AHEAD_MILLIS);
        if (reading.isAfter(limit)) {
            base = limit;
            baseNanos = time.nanoTime();
            reading = limit;
        } else if (applied.isAfter(reading)) {
            // After a failed leadership transfer, entries from before it were applied when the leadership had resumed.
            start(applied);
            reading = applied;
        }
        return new EntryTimestamp(reading, time.millis());
    }

    /** Estimate of cluster time, regardless of what has been applied. Never base a decision on it. */
    ClusterTime estimatedTime() {
        return base.plusMillis((time.nanoTime() - baseNanos) / 1_000_000);
    }
}
