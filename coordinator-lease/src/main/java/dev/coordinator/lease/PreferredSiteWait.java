package dev.coordinator.lease;

/**
 * Wait of a new pool for an instance in its preferred site.
 *
 * <p>The first instance that checks in normally becomes primary, and a healthy primary stays. So a pool that is deployed
 * to both sites at once would ignore the preference half of the time. Instead, candidates in other sites wait for one
 * check-in interval before the first grant.
 */
final class PreferredSiteWait {

    private PreferredSiteWait() {}

    /** When the wait ends; {@link ClusterTime#ZERO} if there is none, or if a candidate need not wait. */
    static ClusterTime end(Pool pool) {
        if (pool.preferredSite().isEmpty() || pool.lastPrimary().isPresent()) {
            return ClusterTime.ZERO;
        }
        ClusterTime end = ClusterTime.NEVER;
        for (Instance instance : pool.instances()) {
            if (instance.isEligible()) {
                if (!instance.hasSite() || instance.isInPreferredSite()) {
                    return ClusterTime.ZERO;
                }
                end = ClusterTime.earlier(
                        end, instance.eligibleFor(pool.settings().checkInIntervalMillis()));
            }
        }
        return end.equals(ClusterTime.NEVER) ? ClusterTime.ZERO : end;
    }

    static boolean isRunning(Pool pool, ClusterTime now) {
        return end(pool).isAfter(now);
    }
}
