package dev.coordinator.server.replication;

import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import java.util.Optional;

/**
 * Replicated log that carries every command to every node. Implemented by package raft.
 *
 * <p>Safe for use by any thread; only {@link #close} blocks.
 */
public interface ReplicatedLog extends AutoCloseable {

    /**
     * Appends an entry if this node is the leader in {@code term}; otherwise nothing is appended.
     *
     * <p>Exactly one of two things follows: the entry is applied, and {@link ReplicatedStateMachine#apply} receives
     * {@code proposal} with it, or {@link Proposal#failed} is called, on any thread. Entries of one term are applied in
     * the order of these calls.
     */
    void append(Term term, byte[] entry, Proposal proposal);

    /** What this node knows about the log and the leader. Never base a response on it. */
    LogStatus status();

    /**
     * Transfers leadership to the most up-to-date follower if this node is the leader, waits at most a few seconds for
     * that, and stops. Idempotent.
     */
    @Override
    void close();

    /** Callback for an entry that was given to the log. */
    public interface Proposal {

        /**
         * The entry will not be applied with this proposal. Called at most once, and never after the entry was applied.
         */
        void failed(AppendFailure failure);
    }

    /** Why an entry was not applied. */
    public enum AppendFailure {
        /** This node is not the leader in that term. Nothing was appended; a retry on another node is safe. */
        NOT_LEADER,
        /** The log accepts no more entries for now. Nothing was appended; a retry is safe. */
        BUSY,
        /** The entry was or may have been appended, and may still be applied. Never resend it. */
        OUTCOME_UNKNOWN;

        /** The failure that the callers of the batch receive. */
        CommandFailure toCommandFailure() {
            return switch (this) {
                case NOT_LEADER -> CommandFailure.NO_LEADER;
                case BUSY -> CommandFailure.OVERLOADED;
                case OUTCOME_UNKNOWN -> CommandFailure.OUTCOME_UNKNOWN;
            };
        }
    }

    /**
     * Raft term: at most one node is the leader in it.
     *
     * @param number above 0
     */
    record Term(long number) {

        public Term {
            if (number <= 0) {
                throw new IllegalArgumentException("a term must be above 0, not " + number);
            }
        }

        @Override
        public String toString() {
            return Long.toString(number);
        }
    }

    /**
     * What a node knows about the log and the leader at one moment.
     *
     * @param role this node's Raft role
     * @param term the highest term that it knows, 0 before the first
     * @param leader the leader, as far as this node knows
     * @param appliedIndex the last entry applied here
     * @param committedIndex the last entry known here to be committed
     * @param lastLogIndex the last entry stored here
     * @param stalled whether this node makes no progress while others do
     * @param replaying whether it has yet to apply entries that were in its log when it started
     */
    record LogStatus(
            RaftRole role,
            long term,
            Optional<NodeId> leader,
            long appliedIndex,
            long committedIndex,
            long lastLogIndex,
            boolean stalled,
            boolean replaying) {

        public LogStatus asStalled() {
            return new LogStatus(role, term, leader, appliedIndex, committedIndex, lastLogIndex, true, replaying);
        }

        /** Status before anything is known. */
        public static final LogStatus UNKNOWN =
                new LogStatus(RaftRole.CANDIDATE, 0, Optional.empty(), 0, 0, 0, false, false);

        /** Raft role of a node. */
        public enum RaftRole {
            LEADER,
            FOLLOWER,
            /** Candidate in an election, or without a known leader. */
            CANDIDATE,
            /** Stopping after a failure. */
            FAILED
        }
    }
}
