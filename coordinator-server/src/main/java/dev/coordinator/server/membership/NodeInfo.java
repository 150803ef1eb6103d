package dev.coordinator.server.membership;

import dev.coordinator.lease.RulesVersion;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.NodePlacement;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.replication.LogChecksumHistory.LogChecksum;
import java.time.Duration;
import java.util.Optional;

/**
 * Info that a node reports about itself on its raft port.
 *
 * @param storageId number of its data directory
 * @param lastLogIndex the last log entry that it has stored; 0 if there is none yet
 * @param draining whether it is being drained, and avoids leadership
 * @param applied checksum of the log entries that it has applied; empty if its release does not report it
 * @param newestRules the newest version of the lease rules that it supports; 1 if its release does not report it
 * @param progress empty if its release does not report it
 * @param report its figures for the API of the other nodes, without spaces; empty if its release does not report them
 */
public record NodeInfo(
        NodeId node,
        StorageId storageId,
        long lastLogIndex,
        boolean draining,
        Optional<LogChecksum> applied,
        int newestRules,
        Optional<NodeProgress> progress,
        String report,
        NodePlacement placement) {

    /**
     * A node's progress, see {@link ProgressRule}.
     *
     * @param promptFor time since its last slow work
     * @param stalled whether it makes no progress while others do
     */
    public record NodeProgress(Duration promptFor, boolean stalled) {}

    /** For a node of an older release, which reports no more. */
    public NodeInfo(NodeId node, StorageId storageId, long lastLogIndex, boolean draining) {
        this(node, storageId, lastLogIndex, draining, Optional.empty(), 1, Optional.empty(), "", NodePlacement.NONE);
    }

    /** For a node of this release. */
    public NodeInfo(NodeId node, StorageId storageId, long lastLogIndex, boolean draining, LogChecksum applied) {
        this(
                node,
                storageId,
                lastLogIndex,
                draining,
                Optional.of(applied),
                RulesVersion.latestNumber(),
                Optional.empty(),
                "",
                NodePlacement.NONE);
    }

    public NodeInfo with(NodeProgress reported) {
        return new NodeInfo(
                node,
                storageId,
                lastLogIndex,
                draining,
                applied,
                newestRules,
                Optional.of(reported),
                report,
                placement);
    }

    public NodeInfo withReport(String text) {
        return new NodeInfo(node, storageId, lastLogIndex, draining, applied, newestRules, progress, text, placement);
    }

    public NodeInfo with(NodePlacement place) {
        return new NodeInfo(node, storageId, lastLogIndex, draining, applied, newestRules, progress, report, place);
    }

    /** Whether it has reported that it is stalled. */
    public boolean isStalled() {
        return progress.filter(NodeProgress::stalled).isPresent();
    }
}
