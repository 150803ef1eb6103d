package dev.coordinator.lease;

import dev.coordinator.lease.CommandResult.Violation;
import dev.coordinator.lease.LeaseStateMachine.ClusterLimits;
import java.util.ArrayList;
import java.util.List;

/** Validator of settings. Reports all violations and not only the first. */
final class SettingsValidator {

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
