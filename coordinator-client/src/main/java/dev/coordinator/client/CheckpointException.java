package dev.coordinator.client;

/** Thrown if a write of checkpoints wasn't confirmed. The lease isn't affected. */
public final class CheckpointException extends RuntimeException {

    private static final long serialVersionUID = 1;

    /** Why a write wasn't confirmed. Except for {@link #OUTCOME_UNKNOWN}, it has changed nothing. */
    public enum Reason {
        /** This instance doesn't hold the lease of that epoch. Usually the epoch has ended. */
        NOT_PRIMARY,
        /** A name or a value is invalid. */
        INVALID,
        /** The checkpoints of the pool would be too many or too large. The message names limit and size. */
        TOO_LARGE,
        /** The checkpoints of the whole cluster would be too large. */
        CLUSTER_FULL,
        /** The cluster has no checkpoints until an operator finalizes its upgrade. */
        UPGRADE_NOT_FINALIZED,
        /** The write was rejected for another cause, such as the access rules. */
        REJECTED,
        /**
         * The write may have been applied, so the next primary may receive it. Either the lease ended before the result
         * arrived, or one attempt had no result and the next one was rejected.
         */
        OUTCOME_UNKNOWN
    }

    private final Reason reason;
    private final String detail;

    /** Creates an exception whose message begins with the reason. */
    public CheckpointException(Reason reason, String message) {
        super(reason + ": " + message);
        this.reason = reason;
        this.detail = message;
    }

    /** Returns why the write wasn't confirmed. */
    public Reason reason() {
        return reason;
    }

    /** Returns the message without the reason. */
    String detail() {
        return detail;
    }

    static CheckpointException notPrimary(Epoch epoch) {
        return new CheckpointException(Reason.NOT_PRIMARY, "this instance doesn't hold epoch " + epoch);
    }

    static CheckpointException unknownOutcome(Epoch epoch) {
        return new CheckpointException(
                Reason.OUTCOME_UNKNOWN, "epoch " + epoch + " has ended before the write was confirmed");
    }
}
