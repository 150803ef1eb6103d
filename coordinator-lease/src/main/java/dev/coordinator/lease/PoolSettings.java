package dev.coordinator.lease;

/**
 * Effective settings of a pool, including defaults. All times in milliseconds.
 *
 * @param checkInIntervalMillis time between check-ins of an instance
 * @param leaseTtlMillis duration of a lease after its last renewal
 * @param safetyMarginMillis part of the TTL that the holder must not use; covers clock-rate errors and the time to stop
 * @param retentionMillis how long an instance is remembered after its last check-in
 * @param flapWindowMillis time in which losses of an instance lower its rank
 * @param minCandidates number of eligible instances required before the first grant
 * @param bootstrapWaitMillis maximum wait for these instances; 0: no limit
 * @param drainTimeoutMillis maximum time for a primary to stop before a switchover is called off
 * @param failback whether an instance of higher priority gets the lease back
 * @param holdDownMillis how long that instance must have been healthy first
 */
public record PoolSettings(
        long checkInIntervalMillis,
        long leaseTtlMillis,
        long safetyMarginMillis,
        long retentionMillis,
        long flapWindowMillis,
        int minCandidates,
        long bootstrapWaitMillis,
        long drainTimeoutMillis,
        boolean failback,
        long holdDownMillis) {

    /** Settings of a pool without overrides. */
    public static final PoolSettings DEFAULT =
            new PoolSettings(30_000, 120_000, 12_000, 24 * 3_600_000L, 600_000, 1, 0, 60_000, false, 300_000);

    /** How long an instance may rely on a lease, from the time when it created its check-in. */
    long leaseValidMillis() {
        return leaseTtlMillis - safetyMarginMillis;
    }

    /** How late a check-in may be before the instance counts as stale. */
    long freshnessMillis() {
        return checkInIntervalMillis / 2;
    }
}
