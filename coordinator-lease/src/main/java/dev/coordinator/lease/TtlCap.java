package dev.coordinator.lease;

import dev.coordinator.lease.LeaseStateMachine.ClusterLimits;

/**
 * Upper limit for the TTL of all pools, which shortens the wait after a restore.
 *
 * <p>A restore must outwait every lease that the old cluster granted after the backup. It relies on the cap in the
 * backup. If the cap was raised since, the {@link PredecessorRules} cover the longer leases that instances state.
 *
 * @param millis no pool has a longer TTL
 * @param confirmedMillis a cap that was certainly committed; at least {@code millis}. The log of a survivor may end with
 *     a cap that the other nodes never received, and so never obeyed
 * @param earlierLeasesEnd when the leases from before the cap have ended, including those of a lost cluster
 */
public record TtlCap(long millis, long confirmedMillis, ClusterTime earlierLeasesEnd) {

    /** Minimum of a cap. */
    public static final long MIN_MILLIS = StatedLease.MIN_MILLIS;

    /** Cap of a new cluster. */
    public static final long INITIAL_MILLIS = 10 * 60_000;

    /** For a cluster without a cap: only the limit of all clusters applies. */
    public static final TtlCap NONE =
            new TtlCap(ClusterLimits.MAX_LEASE_MILLIS, ClusterLimits.MAX_LEASE_MILLIS, ClusterTime.ZERO);

    /** How long a cluster that is restored from the state at {@code time} grants no lease. */
    public long restoreWaitMillis(ClusterTime time) {
        return Math.max(confirmedMillis, earlierLeasesEnd.millisSince(time));
    }

    /** End of a sentence that refuses a TTL: how to permit it. Empty if no cluster permits it. */
    static String remedy(long ttlMillis) {
        if (ttlMillis > ClusterLimits.MAX_LEASE_MILLIS) {
            return "";
        }
        long minutes = (ttlMillis + 59_999) / 60_000;
        return " (`coordctl cluster cap-ttl " + minutes + "m` raises it)";
    }

    /** TTL of a pool for which none is set or stated, if the usual default exceeds the cap; otherwise 0. */
    long defaultTtlMillis() {
        return millis < PoolSettings.DEFAULT.leaseTtlMillis() ? millis : 0;
    }

    /** Lease with which a new pool starts. */
    StatedLease initialLease() {
        return defaultTtlMillis() == 0 ? StatedLease.NONE : new StatedLease(defaultTtlMillis(), true, ClusterTime.ZERO);
    }
}
