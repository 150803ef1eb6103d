package dev.coordinator.lease;

import java.util.Arrays;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Settings that were set explicitly for a pool. The others have their default. Immutable. */
public final class SettingsOverrides {

    public static final SettingsOverrides NONE = new SettingsOverrides(0, new long[PoolSetting.ALL.size()]);

    /** One bit for each setting that has a value. */
    private final long present;

    /** Zero for a setting without a value. */
    private final long[] values;

    private SettingsOverrides(long present, long[] values) {
        this.present = present;
        this.values = values;
    }

    public static SettingsOverrides ofTiming(long checkInIntervalMillis, long leaseTtlMillis) {
        return NONE.with(PoolSetting.CHECK_IN_INTERVAL, checkInIntervalMillis)
                .with(PoolSetting.LEASE_TTL, leaseTtlMillis);
    }

    /** Returns a copy with this value. It may be out of range: the lease rules reject it later. */
    public SettingsOverrides with(PoolSetting setting, long value) {
        long[] changed = values.clone();
        changed[setting.index()] = value;
        return new SettingsOverrides(present | bit(setting), changed);
    }

    /** Returns a copy with this value, or these overrides if there is none. */
    public SettingsOverrides with(PoolSetting setting, OptionalLong value) {
        return value.isPresent() ? with(setting, value.getAsLong()) : this;
    }

    public OptionalLong get(PoolSetting setting) {
        return has(setting) ? OptionalLong.of(values[setting.index()]) : OptionalLong.empty();
    }

    /** Whether they contain the interval, the TTL or the safety margin. */
    boolean hasTiming() {
        return has(PoolSetting.CHECK_IN_INTERVAL) || has(PoolSetting.LEASE_TTL) || has(PoolSetting.SAFETY_MARGIN);
    }

    /** Merges these overrides with {@code earlier} ones, which have lower precedence. */
    public SettingsOverrides over(SettingsOverrides earlier) {
        SettingsOverrides merged = earlier;
        for (PoolSetting setting : PoolSetting.ALL) {
            merged = merged.with(setting, get(setting));
        }
        return merged;
    }

    /** Returns the effective settings, including defaults. */
    public PoolSettings effective() {
        return new PoolSettings(this);
    }

    long valueOrDefault(PoolSetting setting) {
        return has(setting) ? values[setting.index()] : setting.defaultValue(this);
    }

    private boolean has(PoolSetting setting) {
        return (present & bit(setting)) != 0;
    }

    private static long bit(PoolSetting setting) {
        return 1L << setting.index();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SettingsOverrides that && present == that.present && Arrays.equals(values, that.values);
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(present) + Arrays.hashCode(values);
    }

    @Override
    public String toString() {
        return PoolSetting.ALL.stream()
                .filter(this::has)
                .map(setting -> setting.fieldName() + "=" + values[setting.index()])
                .collect(Collectors.joining(", ", "SettingsOverrides[", "]"));
    }
}
