package dev.coordinator.server.replication;

import dev.coordinator.lease.PoolName;
import java.time.Duration;
import java.util.Optional;

/**
 * How long a command may wait for others, so that they share a commit. A commit costs the nodes as much as several
 * check-ins do, whatever its size.
 *
 * <p>With shared commits, 10,000 instances need two commits per second instead of hundreds. HTTP clients that state
 * no timeout need ten. A session with more than 128 pending requests has no routine renewals.
 *
 * @param period the node sends such commands once in this time; zero: at once
 * @param pool a change of this pool ends the wait, because the instance may then have to act
 */
public record Urgency(Duration period, Optional<PoolName> pool) {

    /** A person, an application or a successor waits for the result. */
    public static final Urgency NOW = new Urgency(Duration.ZERO, Optional.empty());

    /** Nobody is known to wait, but the check-in may be an instance's first, or its interval may be short. */
    public static final Urgency SOON = new Urgency(Duration.ofMillis(100), Optional.empty());

    /** Shortest check-in interval at which renewals are {@linkplain #routine routine}. */
    public static final Duration ROUTINE_INTERVAL = Duration.ofSeconds(15);

    private static final Duration ROUTINE_PERIOD = Duration.ofMillis(500);

    /** Longest wait of a routine renewal: on a follower, and then on the leader, which treats it as {@link #SOON}. */
    public static final Duration LONGEST_WAIT = ROUTINE_PERIOD.plus(SOON.period());

    /** A renewal that comes on time, after a long interval in which nothing has happened to its pool. */
    public static Urgency routine(PoolName pool) {
        return new Urgency(ROUTINE_PERIOD, Optional.of(pool));
    }

    /**
     * Shortens the wait to what a client accepts: half of its timeout, which leaves the other half for the commit and
     * the network.
     *
     * @param timeout zero: the client hasn't stated it, and is only known to accept {@link #SOON}
     */
    public Urgency withinTimeout(Duration timeout) {
        long acceptedNanos = timeout.isZero() ? SOON.longestWaitNanos() : timeout.toNanos() / 2;
        if (longestWaitNanos() <= acceptedNanos) {
            return this;
        }
        return SOON.longestWaitNanos() <= acceptedNanos ? SOON : NOW;
    }

    /** In nanoseconds, because {@link Duration} divides with {@code BigDecimal}, which is slow for each check-in. */
    private long longestWaitNanos() {
        return isNow() ? 0 : period.toNanos() + SOON.period().toNanos();
    }

    /** Whether the command must not wait. */
    public boolean isNow() {
        return period.isZero();
    }
}
