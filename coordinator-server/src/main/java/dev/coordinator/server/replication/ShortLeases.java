package dev.coordinator.server.replication;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.CommandResult.CheckInResult;
import dev.coordinator.lease.CommandResult.NextCheckIn;
import dev.coordinator.lease.Role;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.List;

/**
 * Listener that notices leases which might not outlast a usual election, and passes all changes on. While there is such a
 * lease, its primary renews it sooner, and the nodes replace a silent leader sooner.
 *
 * <p>Every node applies every renewal, so all notice the same leases. No lease rule depends on this. Thread-safe.
 */
public final class ShortLeases implements ChangeListener {

    /** What a TTL of 5 s leaves to its primary. A lease that is valid for less is short. */
    private static final long USUAL_VALID_MILLIS = 4_500;

    /** What a primary should have left when it renews: 1.4 s for a floating address, and 1 s for an election. */
    private static final long RESERVE_MILLIS = 2_400;

    /** More frequent renewals would cost the nodes much, and gain little time. */
    private static final long MIN_RENEWAL_MILLIS = 300;

    /** Longer than a failover or an election, in which nothing is renewed. */
    private static final Duration MEMORY = Duration.ofMinutes(1);

    private final ChangeListener next;
    private final Time time;
    private volatile long forgottenAtNanos;

    public ShortLeases(ChangeListener next, Time time) {
        this.next = next;
        this.time = time;
        this.forgottenAtNanos = time.nanoTime();
    }

    /** The next check-in that the lease rules ask for, or an earlier one for a primary with a short lease. */
    public static NextCheckIn nextCheckIn(CheckInResult result) {
        long latestMillis = Math.max(MIN_RENEWAL_MILLIS, result.validity().validMillis() - RESERVE_MILLIS);
        return isShort(result) && result.next().millis() > latestMillis
                ? new NextCheckIn(latestMillis, result.next().exact())
                : result.next();
    }

    /** Only the response to a primary tells the length of its lease. A draining one receives what is left of it. */
    private static boolean isShort(CheckInResult result) {
        return result.role() == Role.PRIMARY && result.validity().validMillis() < USUAL_VALID_MILLIS;
    }

    /** Whether a short lease was recently granted or renewed. */
    public boolean areInUse() {
        return time.nanoTime() - forgottenAtNanos < 0;
    }

    @Override
    public void commandsCompleted(long logIndex, List<CommandResult> commandResults) {
        for (CommandResult commandResult : commandResults) {
            if (commandResult instanceof CheckInResult result && isShort(result)) {
                forgottenAtNanos = time.nanoTime() + MEMORY.toNanos();
                break;
            }
        }
        next.commandsCompleted(logIndex, commandResults);
    }

    @Override
    public void announced(long logIndex, List<Change> changes) {
        next.announced(logIndex, changes);
    }

    @Override
    public void applied(long logIndex, List<Change> changes) {
        next.applied(logIndex, changes);
    }

    @Override
    public void stateReplaced(long logIndex) {
        next.stateReplaced(logIndex);
    }
}
