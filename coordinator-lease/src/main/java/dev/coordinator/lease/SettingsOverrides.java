package dev.coordinator.lease;

import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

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

    static SettingsOverrides ofTiming(long checkInIntervalMillis, long leaseTtlMillis) {
        return new SettingsOverrides(
                OptionalLong.of(checkInIntervalMillis),
                OptionalLong.of(leaseTtlMillis),
                OptionalLong.empty(),
                OptionalLong.empty(),
                OptionalLong.empty(),
                OptionalInt.empty(),
                OptionalLong.empty(),
                OptionalLong.empty(),
                Optional.empty(),
                OptionalLong.empty());
    }

    /** Whether they contain the interval, the TTL or the safety margin. */
    boolean hasTiming() {
        return checkInIntervalMillis.isPresent() || leaseTtlMillis.isPresent() || safetyMarginMillis.isPresent();
    }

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
