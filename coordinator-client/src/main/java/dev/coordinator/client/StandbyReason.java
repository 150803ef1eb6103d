package dev.coordinator.client;

/** Reason why a primary has to stop. */
public enum StandbyReason {
    /**
     * The cluster hands the lease over to another instance. The lease is held until the application has stopped. The
     * handover may still be cancelled.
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
    /** The lease has expired by the local clock, because no renewal was confirmed in time. Stop at once. */
    LEASE_ENDED,
    /** The cluster has ended the epoch. Stop at once. */
    EPOCH_ENDED,
    /** Another process has taken this instance id, or an operator has evicted this one. Stop at once. */
    SUPERSEDED,
    /** The client has failed with an internal error, and gave up the lease to be safe. Its log shows the error. */
    CLIENT_FAILED
}
