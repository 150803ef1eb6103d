package dev.coordinator.lease;

import dev.coordinator.lease.CommandResult.Violation;
import java.util.ArrayList;
import java.util.List;

/** Validator of settings. Reports all violations and not only the first. */
final class SettingsValidator {

    private static final long YEAR = 365 * 24 * 3_600_000L;

    private SettingsValidator() {}

    static List<Violation> violationsOf(PoolSettings settings) {
        List<Violation> found = new ArrayList<>();
        for (PoolSetting setting : PoolSetting.ALL) {
            long value = settings.get(setting);
            if (value < setting.min() || value > setting.max()) {
                found.add(violation(settings, setting, setting.min() + " to " + setting.max()));
            }
        }
        checkRelations(found, settings, clamp(settings.checkInIntervalMillis()), clamp(settings.leaseTtlMillis()));
        return found;
    }

    /** As above, in a cluster that may have a cap. */
    static List<Violation> violationsOf(PoolSettings settings, TtlCap cap, boolean canRaiseCap) {
        List<Violation> found = violationsOf(settings);
        if (settings.leaseTtlMillis() > cap.millis() && cap.millis() < PoolSetting.LEASE_TTL.max()) {
            found.add(violation(
                    settings,
                    PoolSetting.LEASE_TTL,
                    "at most the cluster's TTL cap = " + cap.millis()
                            + (canRaiseCap ? TtlCap.remedy(settings.leaseTtlMillis()) : "")));
        }
        return found;
    }

    /**
     * Rules on two fields. One that no value could satisfy, because the other field is out of range, is not
     * reported.
     */
    private static void checkRelations(List<Violation> found, PoolSettings settings, long interval, long ttl) {
        if (3 * interval <= PoolSetting.LEASE_TTL.max() && ttl < 3 * interval) {
            found.add(violation(settings, PoolSetting.LEASE_TTL, "at least 3 check_in_interval_ms = " + 3 * interval));
        }
        long maxMargin = ttl - minValidMillis(interval);
        if (maxMargin > 0 && settings.safetyMarginMillis() > maxMargin) {
            found.add(violation(
                    settings,
                    PoolSetting.SAFETY_MARGIN,
                    "at most lease_ttl_ms - 1.5 check_in_interval_ms = " + maxMargin));
        }
        if (ttl < PoolSetting.RETENTION.max() && settings.retentionMillis() <= ttl) {
            found.add(violation(settings, PoolSetting.RETENTION, "above lease_ttl_ms = " + ttl));
        }
    }

    /** The next check-in may be 1.1 intervals away, and its response must arrive while the lease is valid. */
    private static long minValidMillis(long interval) {
        return interval + (interval + 1) / 2;
    }

    /** Limits values that are far out of range, so that the rules on two fields do not overflow. */
    private static long clamp(long millis) {
        return Math.clamp(millis, -YEAR, YEAR);
    }

    private static Violation violation(PoolSettings settings, PoolSetting setting, String limit) {
        return new Violation(setting.fieldName(), limit, Long.toString(settings.get(setting)));
    }
}
