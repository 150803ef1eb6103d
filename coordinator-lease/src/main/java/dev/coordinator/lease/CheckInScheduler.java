package dev.coordinator.lease;

import dev.coordinator.lease.CommandResult.NextCheckIn;
import dev.coordinator.lease.LeaseState.LeaseGrant;
import java.util.List;
import java.util.Optional;

/**
 * Scheduler of check-ins: tells each instance when to check in next, so that clients that poll fail over quickly.
 *
 * <p>A designated instance checks in immediately. While the primary is overdue or draining, the two instances next in
 * line check in at its deadline. The two instances of a switchover check in at least every second. All others keep to
 * the interval, which avoids a thundering herd.
 */
final class CheckInScheduler {

    private static final long HANDOVER_MILLIS = 1000;

    private CheckInScheduler() {}

    /**
     * As {@link #next}, but sooner for a new incarnation whose predecessor holds the lease: in a reload, that one leaves
     * at any moment. If it has crashed it never does, so the delay grows with the time waited.
     */
    static NextCheckIn nextAfterReplacement(Pool pool, Instance instance, ClusterTime now) {
        NextCheckIn regular = next(pool, instance, now);
        long soonest = Math.min(pool.settings().checkInIntervalMillis() / 10, HANDOVER_MILLIS);
        long delay = Math.max(soonest, now.millisSince(instance.liveSince()) / 10);
        return delay < regular.millis() && instance.isEligible() ? NextCheckIn.exactly(delay) : regular;
    }

    /** Regular interval. */
    static NextCheckIn regular(Pool pool) {
        return NextCheckIn.spread(pool.settings().checkInIntervalMillis());
    }

    static NextCheckIn next(Pool pool, Instance instance, ClusterTime now) {
        long interval = pool.settings().checkInIntervalMillis();
        if (pool.leaseState() instanceof LeaseState.Designated designated
                && designated.instance().equals(instance.id())) {
            return NextCheckIn.exactly(NextCheckIn.FLOOR_MILLIS);
        }
        if (pool.leaseState() instanceof LeaseState.Draining draining && takesPartIn(draining, pool, instance)) {
            return NextCheckIn.exactly(Math.min(interval / 10, HANDOVER_MILLIS));
        }
        Optional<LeaseState.Held> held = pool.held();
        return held.isPresent() && !pool.isHeldBy(instance) && isNeededAtDeadline(pool, held.get(), instance, now)
                ? atDeadline(held.get(), now, interval)
                : NextCheckIn.spread(interval);
    }

    private static boolean takesPartIn(LeaseState.Draining draining, Pool pool, Instance instance) {
        return pool.isHeldBy(instance)
                || draining.successor().filter(instance.id()::equals).isPresent();
    }

    /** Exactly at the deadline, if a regular check-in with its jitter of 10 % could be later than that. */
    private static NextCheckIn atDeadline(LeaseState.Held held, ClusterTime now, long interval) {
        long left = held.deadline().millisSince(now);
        return left <= maxGapMillis(interval) ? NextCheckIn.exactly(left) : NextCheckIn.spread(interval);
    }

    /** Maximum time between two regular check-ins, including jitter. */
    static long maxGapMillis(long intervalMillis) {
        return intervalMillis + intervalMillis / 10;
    }

    /** Instances, without the holder, that would be scheduled at the deadline if they checked in now. */
    static List<InstanceId> scheduledAtDeadline(Pool pool, ClusterTime now) {
        return pool.held().filter(held -> isEnding(pool, held, now)).isPresent()
                ? new Ranking(pool, now).nextInLine()
                : List.of();
    }

    private static boolean isNeededAtDeadline(Pool pool, LeaseState.Held held, Instance instance, ClusterTime now) {
        return isEnding(pool, held, now)
                && (held.grant().primary().equals(instance.id())
                        || new Ranking(pool, now).nextInLine().contains(instance.id()));
    }

    private static boolean isEnding(Pool pool, LeaseState.Held held, ClusterTime now) {
        return pool.leaseState() instanceof LeaseState.Draining || isOverdue(pool, held.grant(), now);
    }

    /** A holder whose incarnation was replaced can no longer renew, and counts as overdue. */
    private static boolean isOverdue(Pool pool, LeaseGrant leaseGrant, ClusterTime now) {
        Optional<Instance> holder = pool.instance(leaseGrant.primary());
        return holder.isEmpty()
                || !holder.get().isFresh(now)
                || !holder.get().incarnation().equals(leaseGrant.incarnation());
    }
}
