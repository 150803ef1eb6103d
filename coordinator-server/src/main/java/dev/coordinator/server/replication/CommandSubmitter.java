package dev.coordinator.server.replication;

import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;

/** Submits commands to the log, whichever node is the leader. Safe for use by any thread; never blocks. */
@FunctionalInterface
public interface CommandSubmitter {

    /**
     * Adds the command to the next batch.
     *
     * @param quotaKey the sender whose share of the queue it uses
     * @param urgency how long it may wait for other commands
     * @throws IllegalArgumentException if a text of the command is not valid Unicode; nothing was appended, and the
     *     callback is not called
     */
    void submit(QuotaKey quotaKey, Command command, Urgency urgency, CommandCallback commandCallback);

    /** Submits a command for whose result a caller waits. */
    default void submit(QuotaKey quotaKey, Command command, CommandCallback commandCallback) {
        submit(quotaKey, command, Urgency.NOW, commandCallback);
    }

    /**
     * Callback for the outcome of one command. Exactly one method is called, once, on any thread, often the apply thread,
     * so neither method may block. Exceptions are logged and affect no other callback.
     */
    public interface CommandCallback {

        /** For commands without a waiting caller. */
        CommandCallback IGNORED = new CommandCallback() {
            @Override
            public void completed(long logIndex, CommandResult commandResult) {}

            @Override
            public void failed(CommandFailure commandFailure) {}
        };

        /**
         * The command was committed by a quorum and applied (S4).
         *
         * @param logIndex the entry that contained it
         */
        void completed(long logIndex, CommandResult commandResult);

        /** This node received no result. */
        void failed(CommandFailure commandFailure);
    }

    /** Why a command or a read returned no result. */
    public enum CommandFailure {
        /** No leader is known. Nothing was appended; a retry is safe. */
        NO_LEADER(true),
        /** The queue is full. Nothing was appended; a retry is safe. */
        OVERLOADED(true),
        /** This node makes no progress. Nothing was appended; a retry at another node is safe. */
        NODE_STALLED(true),
        /** The command may have been appended, and may still be applied. */
        OUTCOME_UNKNOWN(false);

        private final boolean retrySafe;

        CommandFailure(boolean retrySafe) {
            this.retrySafe = retrySafe;
        }

        /** Whether the command certainly has no effect, so that the same request can be sent again. */
        public boolean isRetrySafe() {
            return retrySafe;
        }
    }

    /**
     * Sender of commands, for fair sharing of the queue. A flood of commands delays only its own sender: batches take from
     * the senders in turns, and no sender may queue more than is left free for the others.
     *
     * @param name name of a principal, or address of an anonymous caller
     */
    public record QuotaKey(String name) {

        /**
         * All other nodes, which have already shared their part fairly among their callers. Half of each batch is theirs.
         */
        static final QuotaKey FORWARDED = new QuotaKey("the nodes");

        /** All readers, because their barriers are all alike. */
        static final QuotaKey READS = new QuotaKey("the readers");

        /** The leader or this node itself, without a client. */
        public static final QuotaKey LEADER = new QuotaKey("the leader");

        /**
         * Same result as a record's own method, which is slow until the optimizing compiler has compiled it; senders are
         * compared at each check-in.
         */
        @Override
        public boolean equals(Object other) {
            return other instanceof QuotaKey that && name.equals(that.name);
        }

        @Override
        public int hashCode() {
            return name.hashCode();
        }
    }
}
