package dev.coordinator.server.replication;

import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import dev.coordinator.time.Time;
import java.util.OptionalLong;

/**
 * Clock from which the leader takes the timestamps of log entries.
 *
 * <p>A timestamp is the cluster time that was applied when the leadership began, plus the progress of the monotonic
 * clock since the last entry arrived, or else since that beginning. It is never more than {@link #MAX_AHEAD_MILLIS} past the last applied timestamp. Time beyond that,
 * after a stalled quorum or a suspended node, is dropped and not made up for later. So cluster time never runs faster
 * than the clock, and no lease ends early (S5, S6). Thread-safe; no method blocks.
 */
final class LeaderClock {

    /** Maximum distance between a timestamp and the last applied one. */
    static final long MAX_AHEAD_MILLIS = 2_000;

    private final Time time;
    private ClusterTime base = ClusterTime.ZERO;
    private long baseNanos;

    /** When the last entry arrived; empty if the log may have a later one. Every timestamp in the log is older. */
    private OptionalLong arrivalNanos = OptionalLong.empty();

    LeaderClock(Time time) {
        this.time = time;
    }

    /** To be called before entries of another leader enter the log. */
    synchronized void entriesArrived() {
        arrivalNanos = OptionalLong.of(time.nanoTime());
    }

    /** To be called when a snapshot has brought entries, which may be later than those that have arrived. */
    synchronized void stateReplaced() {
        arrivalNanos = OptionalLong.empty();
    }

    /**
     * Starts a leadership, after all earlier entries have been applied. The election counts, if it is known when the last
     * of them arrived.
     */
    synchronized void start(ClusterTime applied) {
        base = applied;
        baseNanos = arrivalNanos.orElseGet(time::nanoTime);
    }

    /** Timestamp for a batch that is being closed now. */
    synchronized EntryTimestamp nextTimestamp(ClusterTime applied) {
        arrivalNanos = OptionalLong.empty();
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
    synchronized ClusterTime estimatedTime() {
        return base.plusMillis((time.nanoTime() - baseNanos) / 1_000_000);
    }
}
