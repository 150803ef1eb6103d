package dev.coordinator.client;

/** Reason why a primary has to stop. */
public enum StandbyReason {
    /**
     * The cluster requested a step-down. The lease is held until the application has stopped; the step-down may still
     * be cancelled.
     */
    STEP_DOWN,
    /** The application called {@link Membership#release()}. The lease is held until the application has stopped. */
    RELEASED,
    /**
     * The application called {@link Membership#unelectable}, or has missed its {@linkplain
     * Membership#progressDeadline progress deadline}. The lease is held until the application has stopped, and
     * kept if the application calls {@link Membership#electable} before that.
     */
    UNELECTABLE,
    /** The membership is being closed. The lease is held until the application has stopped. */
    CLOSED,
    /** The lease has expired by the local clock, because no response came in time. */
    LEASE_ENDED,
    /** The cluster has ended the epoch. */
    EPOCH_ENDED,
    /** Another run of this instance has replaced this one, or an operator has evicted it. */
    SUPERSEDED,
    /** The client has failed with an internal error, and gave up the lease to be safe. Its log shows the error. */
    CLIENT_FAILED
}
