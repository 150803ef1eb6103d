package dev.coordinator.server.replication;

import dev.coordinator.server.cluster.NodeId;
import java.util.Optional;

/**
 * What a node knows about the log and the leader at one moment.
 *
 * @param role this node's Raft role
 * @param term the highest term that it knows, 0 before the first
 * @param leader the leader, as far as this node knows
 * @param appliedIndex the last entry applied here
 * @param committedIndex the last entry known here to be committed
 * @param lastLogIndex the last entry stored here
 */
public record LogStatus(
        RaftRole role, long term, Optional<NodeId> leader, long appliedIndex, long committedIndex, long lastLogIndex) {

    /** Status before anything is known. */
    public static final LogStatus UNKNOWN = new LogStatus(RaftRole.CANDIDATE, 0, Optional.empty(), 0, 0, 0);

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
