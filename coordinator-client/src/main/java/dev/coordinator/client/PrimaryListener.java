package dev.coordinator.client;

/**
 * Listener for an application that starts work when it becomes primary and stops it when it no longer is.
 *
 * <p>The calls of one membership come one at a time and in order, on the client's callback executor. Each {@link
 * #onPrimary} is followed by exactly one {@link #onStandby}, which never comes alone. An epoch that ends before its
 * {@code onPrimary} could be called isn't reported. The client continues to check in during a call, however long it
 * takes. An exception is logged and counts as a return.
 *
 * <p>A step-down can be cancelled. If that happens before {@code onStandby} is called, no call is made. Otherwise
 * {@code onPrimary} is called again with the same epoch, after {@code onStandby} has returned.
 *
 * <p>Calls can be late; {@link Membership#isPrimary()} never is.
 */
public interface PrimaryListener {

    /**
     * Starts the work: this instance is now primary.
     *
     * @param epoch its number is the fencing token for everything that the application writes
     */
    void onPrimary(Epoch epoch);

    /**
     * Stops the work, and returns when it has stopped. The lease is held until this method returns and released right
     * after, unless it has already ended; see {@link Membership#isPrimary()}.
     */
    void onStandby(StandbyReason reason);

    /**
     * Called when another run of this instance has replaced this one, or an operator has evicted it. This membership
     * has ended permanently. A restarted process joins as a new run.
     */
    default void onSuperseded(Successor successor) {}

    /**
     * Called when the cluster can never accept this instance, because a value is invalid. The client doesn't check in
     * again until the application changes what it reports.
     *
     * @param message names the field, its limit and the value
     */
    default void onRejected(String message) {}
}
