package dev.coordinator.host.agent;

import com.google.common.collect.Comparators;
import dev.coordinator.time.Time;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.Role;
import java.time.Duration;

/**
 * How long the agent waits for a node before it moves to another one.
 *
 * <p>All primaries behind an agent depend on its choice, so the shortest of their leases decides. Confined to the
 * agent's event loop.
 */
final class NodePatience {

    /** For long leases; longer than an election. */
    static final Duration LONGEST = Duration.ofSeconds(3);

    private static final Duration SHORTEST = Duration.ofMillis(250);

    /** A lease has time for this many waits: one for each node, and more for the client's own retries. */
    private static final int WAITS_PER_LEASE = 8;

    /** A node may delay a routine renewal for this long, to commit it together with others. */
    private static final Duration ROUTINE_DELAY = Duration.ofMillis(600);

    private final Time time;
    private Duration shortestLease = LONGEST.multipliedBy(WAITS_PER_LEASE);
    private long renewedNanos;

    NodePatience(Time time) {
        this.time = time;
        this.renewedNanos = time.nanoTime();
    }

    /** Records the response to a check-in. Only that of a primary tells the length of its lease. */
    void record(CheckInResponse response) {
        Duration lease = Duration.ofMillis(response.getLeaseValidMs());
        if (response.getRole() == Role.ROLE_PRIMARY && (lease.compareTo(shortestLease) <= 0 || hasEnded())) {
            shortestLease = lease;
            renewedNanos = time.nanoTime();
        }
    }

    /** Whether the primaries with the shortest lease have gone. An outage doesn't count until they had time to return. */
    private boolean hasEnded() {
        return time.since(renewedNanos).compareTo(shortestLease.multipliedBy(2)) > 0;
    }

    /** For a node that responds, but has no leader. */
    Duration withoutLeader() {
        return hasEnded()
                ? LONGEST
                : Comparators.min(LONGEST, Comparators.max(SHORTEST, shortestLease.dividedBy(WAITS_PER_LEASE)));
    }

    /** For a node that doesn't respond. */
    Duration withoutResponse() {
        return Comparators.min(LONGEST, withoutLeader().plus(ROUTINE_DELAY));
    }

    /** How long a connection attempt goes alone, before the next node is tried beside it. */
    Duration headStart() {
        return withoutLeader().dividedBy(3);
    }
}
