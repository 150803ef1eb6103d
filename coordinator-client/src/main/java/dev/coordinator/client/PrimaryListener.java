package dev.coordinator.client;

/**
 * Listener for an application that starts work when it becomes primary and stops it when it no longer is.
 *
 * <p>The calls of one membership come one at a time and in order, on the client's callback executor. Each
 * {@link #onPrimary} is followed by exactly one {@link #onStandby}, and {@code onStandby} is never called otherwise. An
 * epoch that ends before its {@code onPrimary} could be called isn't reported. The client continues to check in during
 * a call, however long it takes.
 *
 * <p>The cluster can cancel a handover. If that happens before {@code onStandby} is called, no call is made. Otherwise
 * {@code onPrimary} is called again with the same epoch, after {@code onStandby} has returned.
 *
 * <p>A call can be late, for example after the process was suspended. {@link Membership#isPrimary()} is always up to
 * date.
 */
public interface PrimaryListener {

    /**
     * Starts the work: this instance is now primary. An exception fails the term, as
     * {@link Membership#releaseAfterFailure} does. {@link #onStandby} follows then too.
     *
     * @param epoch the new epoch, whose number is the fencing token for everything that the application writes
     */
    void onPrimary(Epoch epoch);

    /**
     * Stops the work. <b>Don't return until it has stopped</b>: the client then releases the lease, and the next
     * primary starts. After an exception the work may continue, so the lease isn't released but expires. If the lease
     * has already ended, the next primary doesn't wait, so stop at once.
     *
     * @param reason why the work must stop, and whether the lease is still held meanwhile
     */
    void onStandby(StandbyReason reason);

    /**
     * Called when another process has taken this instance id, or an operator has evicted this one. This membership has
     * ended permanently. A restarted process can join again.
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
