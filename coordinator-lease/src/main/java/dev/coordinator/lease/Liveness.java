package dev.coordinator.lease;

/** Liveness of an instance. The order is part of the log format: append only. */
public enum Liveness {
    /** Has checked in within the lease TTL. */
    LIVE,
    /** Has not checked in for the lease TTL. */
    LOST,
    /** Its incarnation has left or was evicted, and never returns. */
    LEFT,
    /** The process of its incarnation has died. That one never returns, and readers see the instance as lost. */
    DIED
}
