package dev.coordinator.lease;

import dev.coordinator.lease.LeaseStateMachine.ClusterLimits;
import java.time.Duration;
import java.util.List;

/**
 * Setting of a pool, with its name, range and default. Every value is a {@code long}: a time in milliseconds, a count,
 * or 1 for yes and 0 for no.
 *
 * <p>Logs don't store defaults and ranges, so those of a released setting never change. Violations are reported in the
 * order of this list. {@link SettingsValidator} has the rules between two settings.
 */
public enum PoolSetting {
    /** Time between check-ins of an instance. */
    CHECK_IN_INTERVAL("check_in_interval_ms", range(100, hours(1)), seconds(30)),

    /** Duration of a lease after its last renewal. */
    LEASE_TTL("lease_ttl_ms", range(1, ClusterLimits.MAX_LEASE_MILLIS), minutes(2)),

    /** Part of the TTL that the holder must not use. It covers clock-rate errors and the time to stop. */
    SAFETY_MARGIN("safety_margin_ms", range(1, days(1))) {
        // 10 % of the TTL, rounded up.
        @Override
        long defaultValue(SettingsOverrides others) {
            long ttl = others.valueOrDefault(LEASE_TTL);
            return ttl / 10 + (ttl % 10 == 0 ? 0 : 1);
        }
    },

    /** How long an instance is remembered after its last check-in. */
    RETENTION("retention_ms", range(1, days(30)), days(1)),

    /** Time in which losses of an instance lower its rank. */
    FLAP_WINDOW("flap_window_ms", range(0, days(1)), minutes(10)),

    /** Number of eligible instances required before the first grant. */
    MIN_CANDIDATES("min_candidates", range(1, 100), 1),

    /** Maximum wait for {@link #MIN_CANDIDATES} instances; 0: no limit. */
    BOOTSTRAP_WAIT("bootstrap_wait_ms", range(0, days(1)), 0),

    /** Maximum time for a primary to stop before a switchover is called off. */
    DRAIN_TIMEOUT("drain_timeout_ms", range(100, hours(1)), minutes(1)),

    /** Whether an instance of higher priority gets the lease back. */
    FAILBACK("failback", range(0, 1), 0),

    /** How long an instance must have been healthy before a failback to it. */
    HOLD_DOWN("hold_down_ms", range(0, days(1)), minutes(5));

    public static final List<PoolSetting> ALL = List.of(values());

    private final String fieldName;
    private final long min;
    private final long max;
    private final long defaultValue;

    PoolSetting(String fieldName, Range range, long defaultValue) {
        this.fieldName = fieldName;
        this.min = range.min();
        this.max = range.max();
        this.defaultValue = defaultValue;
    }

    /** For a setting that overrides {@link #defaultValue(SettingsOverrides)}. */
    PoolSetting(String fieldName, Range range) {
        this(fieldName, range, 0);
    }

    /** Name of its field in the protobuf messages of the API and of the log. Violations use it, too. */
    public String fieldName() {
        return fieldName;
    }

    long min() {
        return min;
    }

    long max() {
        return max;
    }

    /** The value for a pool that has only these {@code others}. */
    long defaultValue(SettingsOverrides others) {
        return defaultValue;
    }

    /** Position in an array that has one value for each setting. */
    @SuppressWarnings("EnumOrdinal") // Never stored. A map for each pool would need three times the memory.
    int index() {
        return ordinal();
    }

    private record Range(long min, long max) {}

    private static Range range(long min, long max) {
        return new Range(min, max);
    }

    private static long seconds(int count) {
        return Duration.ofSeconds(count).toMillis();
    }

    private static long minutes(int count) {
        return Duration.ofMinutes(count).toMillis();
    }

    private static long hours(int count) {
        return Duration.ofHours(count).toMillis();
    }

    private static long days(int count) {
        return Duration.ofDays(count).toMillis();
    }
}
