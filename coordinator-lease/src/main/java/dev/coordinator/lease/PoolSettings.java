package dev.coordinator.lease;

import java.util.Arrays;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Effective settings of a pool: a value for every {@link PoolSetting}, including defaults. Immutable. */
public final class PoolSettings {

    /** Settings of a pool without overrides. */
    public static final PoolSettings DEFAULT = SettingsOverrides.NONE.effective();

    private final long[] values = new long[PoolSetting.ALL.size()];

    PoolSettings(SettingsOverrides overrides) {
        for (PoolSetting setting : PoolSetting.ALL) {
            values[setting.index()] = overrides.valueOrDefault(setting);
        }
    }

    public long get(PoolSetting setting) {
        return values[setting.index()];
    }

    public long checkInIntervalMillis() {
        return get(PoolSetting.CHECK_IN_INTERVAL);
    }

    public long leaseTtlMillis() {
        return get(PoolSetting.LEASE_TTL);
    }

    public long safetyMarginMillis() {
        return get(PoolSetting.SAFETY_MARGIN);
    }

    public long retentionMillis() {
        return get(PoolSetting.RETENTION);
    }

    public long flapWindowMillis() {
        return get(PoolSetting.FLAP_WINDOW);
    }

    public int minCandidates() {
        return Math.toIntExact(get(PoolSetting.MIN_CANDIDATES));
    }

    public long bootstrapWaitMillis() {
        return get(PoolSetting.BOOTSTRAP_WAIT);
    }

    public long drainTimeoutMillis() {
        return get(PoolSetting.DRAIN_TIMEOUT);
    }

    public boolean failback() {
        return get(PoolSetting.FAILBACK) != 0;
    }

    public long holdDownMillis() {
        return get(PoolSetting.HOLD_DOWN);
    }

    /** How long an instance may rely on a lease, from the time when it created its check-in. */
    long leaseValidMillis() {
        return leaseTtlMillis() - safetyMarginMillis();
    }

    /** How late a check-in may be before the instance counts as stale. */
    long freshnessMillis() {
        return checkInIntervalMillis() / 2;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof PoolSettings that && Arrays.equals(values, that.values);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(values);
    }

    @Override
    public String toString() {
        return PoolSetting.ALL.stream()
                .map(setting -> setting.fieldName() + "=" + get(setting))
                .collect(Collectors.joining(", ", "PoolSettings[", "]"));
    }
}
