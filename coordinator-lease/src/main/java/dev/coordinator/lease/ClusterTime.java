package dev.coordinator.lease;

/**
 * Point in cluster time, which is the time that leaders write into log entries.
 *
 * <p>It stops while the cluster has no leader, and is never compared with any other clock.
 *
 * @param millis since the first log entry; never negative
 */
public record ClusterTime(long millis) implements Comparable<ClusterTime> {

    /** Start of cluster time. */
    public static final ClusterTime ZERO = new ClusterTime(0);

    /** Later than every other time. */
    public static final ClusterTime NEVER = new ClusterTime(Long.MAX_VALUE);

    public ClusterTime {
        if (millis < 0) {
            throw new IllegalArgumentException("cluster time must not be negative: " + millis);
        }
    }

    public ClusterTime plusMillis(long more) {
        return new ClusterTime(Math.addExact(millis, more));
    }

    /** Milliseconds since {@code earlier}; negative if this time is before it. */
    public long millisSince(ClusterTime earlier) {
        return millis - earlier.millis;
    }

    /** Whether this time is still in the future at {@code now}. */
    public boolean isAfter(ClusterTime now) {
        return millis > now.millis;
    }

    public static ClusterTime later(ClusterTime a, ClusterTime b) {
        return a.millis >= b.millis ? a : b;
    }

    public static ClusterTime earlier(ClusterTime a, ClusterTime b) {
        return a.millis <= b.millis ? a : b;
    }

    @Override
    public int compareTo(ClusterTime other) {
        return Long.compare(millis, other.millis);
    }

    @Override
    public String toString() {
        return millis + "ms";
    }
}
