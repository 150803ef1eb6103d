package dev.coordinator.lease;

/**
 * Lease that a pool uses while no operator has set its timing.
 *
 * @param ttlMillis 0: none, so that the defaults apply
 * @param isNodeDefault whether it is the default of a development node or of a {@link TtlCap}, and not stated by an instance
 * @param keptUntil exclusive; it doesn't change before then, because it has replaced another stated lease
 */
public record StatedLease(long ttlMillis, boolean isNodeDefault, ClusterTime keptUntil) {

    /** Minimum of a stated TTL. */
    public static final long MIN_MILLIS = 1_000;
    /** Maximum of a stated TTL. */
    public static final long MAX_MILLIS = LeaseStateMachine.ClusterLimits.MAX_LEASE_MILLIS;

    /** For a pool that has never used a stated lease. */
    public static final StatedLease NONE = new StatedLease(0, false, ClusterTime.ZERO);

    /** Notice for an instance that states a lease too early. */
    static final String NOT_FINALIZED = "a stated lease needs version 3 of the lease rules: upgrade all nodes,"
            + " then run `coordctl cluster finalize-upgrade`";

    /** The same ratio as in the default settings. */
    static final int INTERVALS_PER_TTL = 4;

    /** Returns the operator's settings, with this lease unless they contain a timing. */
    SettingsOverrides below(SettingsOverrides ofOperator) {
        return ofOperator.hasTiming() ? ofOperator : ofOperator.over(timing());
    }

    SettingsOverrides timing() {
        return ttlMillis == 0
                ? SettingsOverrides.NONE
                : SettingsOverrides.ofTiming(ttlMillis / INTERVALS_PER_TTL, ttlMillis);
    }
}
