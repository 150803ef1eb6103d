package dev.coordinator.lease;

/** Role of an instance in its pool. The order is part of the log format: append only. */
public enum Role {
    /** Holds the lease. */
    PRIMARY,
    /** Live and eligible. */
    STANDBY,
    /** Holds the lease and is asked to stop. */
    DRAINING,
    /** Live and not eligible. */
    UNELECTABLE,
    /** The incarnation was replaced, has left, or was evicted, and never returns. */
    SUPERSEDED;
}
