package dev.coordinator.lease;

/**
 * Result of a write of checkpoints. A rejected write has changed none.
 *
 * @param message the cause of a rejection, for people; never contains a value
 */
public record CheckpointResult(WriteOutcome outcome, String message) {

    public static final CheckpointResult CONFIRMED = new CheckpointResult(WriteOutcome.CONFIRMED, "");

    static final CheckpointResult NOT_FINALIZED = new CheckpointResult(
            WriteOutcome.UPGRADE_NOT_FINALIZED,
            "checkpoints need version 3 of the lease rules: upgrade all nodes, then run"
                    + " `coordctl cluster finalize-upgrade`");

    /** Outcome of a write. The order is part of the log format: append only. */
    public enum WriteOutcome {
        /** The write is applied. */
        CONFIRMED,
        /** The sender does not hold the epoch that it named. */
        NOT_HOLDER,
        /** A name is invalid. */
        INVALID,
        /** The checkpoints of the pool would be too many or too large. */
        TOO_LARGE,
        /** The checkpoints of the cluster would be too large. */
        CLUSTER_FULL,
        /** The cluster uses rules without checkpoints. */
        UPGRADE_NOT_FINALIZED
    }

    /** The same rejection, for the request of an operator. */
    public CommandResult.Rejected toRejection() {
        CommandResult.RejectionReason reason = switch (outcome) {
            case UPGRADE_NOT_FINALIZED -> CommandResult.RejectionReason.UPGRADE_NOT_FINALIZED;
            case TOO_LARGE, CLUSTER_FULL -> CommandResult.RejectionReason.LIMIT_REACHED;
            case INVALID -> CommandResult.RejectionReason.OUT_OF_RANGE;
            case CONFIRMED, NOT_HOLDER -> throw new IllegalStateException("no rejection of an operator: " + outcome);
        };
        return CommandResult.Rejected.of(reason, "values", message, "");
    }
}
