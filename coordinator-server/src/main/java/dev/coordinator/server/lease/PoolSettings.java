package dev.coordinator.server.lease;

import dev.coordinator.server.lease.CommandResult.Violation;
import dev.coordinator.server.lease.LeaseStateMachine.ClusterLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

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

    /**
     * Settings that were set explicitly for a pool. Empty ones use the default; that of the safety margin is 10 % of
     * the TTL.
     */
    public record SettingsOverrides(
            OptionalLong checkInIntervalMillis,
            OptionalLong leaseTtlMillis,
            OptionalLong safetyMarginMillis,
            OptionalLong retentionMillis,
            OptionalLong flapWindowMillis,
            OptionalInt minCandidates,
            OptionalLong bootstrapWaitMillis,
            OptionalLong drainTimeoutMillis,
            Optional<Boolean> failback,
            OptionalLong holdDownMillis) {

        public static final SettingsOverrides NONE = new SettingsOverrides(
                OptionalLong.empty(),
                OptionalLong.empty(),
                OptionalLong.empty(),
                OptionalLong.empty(),
                OptionalLong.empty(),
                OptionalInt.empty(),
                OptionalLong.empty(),
                OptionalLong.empty(),
                Optional.empty(),
                OptionalLong.empty());

        /** Merges these overrides with {@code earlier} ones, which have lower precedence. */
        public SettingsOverrides over(SettingsOverrides earlier) {
            return new SettingsOverrides(
                    first(checkInIntervalMillis, earlier.checkInIntervalMillis),
                    first(leaseTtlMillis, earlier.leaseTtlMillis),
                    first(safetyMarginMillis, earlier.safetyMarginMillis),
                    first(retentionMillis, earlier.retentionMillis),
                    first(flapWindowMillis, earlier.flapWindowMillis),
                    minCandidates.isPresent() ? minCandidates : earlier.minCandidates,
                    first(bootstrapWaitMillis, earlier.bootstrapWaitMillis),
                    first(drainTimeoutMillis, earlier.drainTimeoutMillis),
                    failback.isPresent() ? failback : earlier.failback,
                    first(holdDownMillis, earlier.holdDownMillis));
        }

        /** Returns the effective settings, including defaults. */
        public PoolSettings effective() {
            PoolSettings byDefault = PoolSettings.DEFAULT;
            long ttl = leaseTtlMillis.orElse(byDefault.leaseTtlMillis());
            return new PoolSettings(
                    checkInIntervalMillis.orElse(byDefault.checkInIntervalMillis()),
                    ttl,
                    safetyMarginMillis.orElse(tenPercentRoundedUp(ttl)),
                    retentionMillis.orElse(byDefault.retentionMillis()),
                    flapWindowMillis.orElse(byDefault.flapWindowMillis()),
                    minCandidates.orElse(byDefault.minCandidates()),
                    bootstrapWaitMillis.orElse(byDefault.bootstrapWaitMillis()),
                    drainTimeoutMillis.orElse(byDefault.drainTimeoutMillis()),
                    failback.orElse(byDefault.failback()),
                    holdDownMillis.orElse(byDefault.holdDownMillis()));
        }

        private static long tenPercentRoundedUp(long ttl) {
            return ttl / 10 + (ttl % 10 == 0 ? 0 : 1);
        }

        private static OptionalLong first(OptionalLong mine, OptionalLong other) {
            return mine.isPresent() ? mine : other;
        }
    }

    /** Validator of settings. Reports all violations and not only the first. */
    static final class SettingsValidator {

        private static final long HOUR = 3_600_000L;
        private static final long DAY = 24 * HOUR;
        private static final long YEAR = 365 * DAY;
        private static final long MAX_RETENTION = 30 * DAY;

        private SettingsValidator() {}

        static List<Violation> violationsOf(PoolSettings settings) {
            List<Violation> found = new ArrayList<>();
            long interval = settings.checkInIntervalMillis();
            long ttl = settings.leaseTtlMillis();
            checkRange(found, "check_in_interval_ms", interval, 100, HOUR);
            checkRange(found, "lease_ttl_ms", ttl, 1, ClusterLimits.MAX_LEASE_MILLIS);
            checkRange(found, "safety_margin_ms", settings.safetyMarginMillis(), 1, DAY);
            checkRange(found, "retention_ms", settings.retentionMillis(), 1, MAX_RETENTION);
            checkRange(found, "flap_window_ms", settings.flapWindowMillis(), 0, DAY);
            checkRange(found, "min_candidates", settings.minCandidates(), 1, 100);
            checkRange(found, "bootstrap_wait_ms", settings.bootstrapWaitMillis(), 0, DAY);
            checkRange(found, "drain_timeout_ms", settings.drainTimeoutMillis(), 100, HOUR);
            checkRange(found, "hold_down_ms", settings.holdDownMillis(), 0, DAY);
            checkRelations(found, settings, clamp(interval), clamp(ttl));
            return found;
        }

        /**
         * Rules on two fields. One that no value could satisfy, because the other field is out of range, is not
         * reported.
         */
        private static void checkRelations(List<Violation> found, PoolSettings settings, long interval, long ttl) {
            if (3 * interval <= ClusterLimits.MAX_LEASE_MILLIS && ttl < 3 * interval) {
                found.add(new Violation(
                        "lease_ttl_ms",
                        "at least 3 check_in_interval_ms = " + 3 * interval,
                        Long.toString(settings.leaseTtlMillis())));
            }
            long maxMargin = ttl - minValidMillis(interval);
            if (maxMargin > 0 && settings.safetyMarginMillis() > maxMargin) {
                found.add(new Violation(
                        "safety_margin_ms",
                        "at most lease_ttl_ms - 1.5 check_in_interval_ms = " + maxMargin,
                        Long.toString(settings.safetyMarginMillis())));
            }
            if (ttl < MAX_RETENTION && settings.retentionMillis() <= ttl) {
                found.add(new Violation(
                        "retention_ms", "above lease_ttl_ms = " + ttl, Long.toString(settings.retentionMillis())));
            }
        }

        /** The next check-in may be 1.1 intervals away, and its response must arrive while the lease is valid. */
        private static long minValidMillis(long interval) {
            return interval + (interval + 1) / 2;
        }

        /** Limits values that are far out of range, so that the rules on two fields do not overflow. */
        private static long clamp(long millis) {
            return Math.max(-YEAR, Math.min(YEAR, millis));
        }

        private static void checkRange(List<Violation> found, String field, long value, long min, long max) {
            if (value < min || value > max) {
                found.add(new Violation(field, min + " to " + max, Long.toString(value)));
            }
        }
    }
}
