package dev.coordinator.server.membership;

import dev.coordinator.lease.RulesVersion;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.NodePlacement;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.link.LinkReport;
import dev.coordinator.server.replication.LogChecksumHistory.LogChecksum;
import java.time.Duration;
import java.util.Optional;

/**
 * Info that a node reports about itself on its raft port.
 *
 * @param storageId number of its data directory
 * @param lastLogIndex the last log entry that it has stored; 0 if there is none yet
 * @param draining whether it is being drained, and avoids leadership
 * @param applied checksum of the log entries that it has applied; empty if it has no data directory yet
 * @param newestRules the newest version of the lease rules that it supports
 * @param report its figures for the API of the other nodes, without spaces; empty while it starts
 * @param links empty while it starts
 * @param upgrade empty while it starts
 */
public record NodeInfo(
        NodeId node,
        StorageId storageId,
        long lastLogIndex,
        boolean draining,
        Optional<LogChecksum> applied,
        int newestRules,
        NodeProgress progress,
        String report,
        NodePlacement placement,
        Optional<LinkReport> links,
        Succession succession,
        Optional<UpgradeProgress> upgrade) {

    /**
     * A node's progress, see {@link ProgressRule}.
     *
     * @param promptFor time since its last slow work
     * @param stalled whether it makes no progress while others do
     */
    public record NodeProgress(Duration promptFor, boolean stalled) {

        /** Of a node that has had no slow work, as far back as nodes remember. */
        public static final NodeProgress PROMPT = new NodeProgress(Duration.ofDays(1), false);
    }

    /**
     * What a node contributes to the {@link LeaderPlacement}.
     *
     * @param yields whether it leaves elections to the others, because it was stalled or unreachable lately
     * @param choice the last transfer that an operator has requested from it
     */
    public record Succession(boolean yields, Optional<LeaderChoice> choice) {
        public static final Succession NONE = new Succession(false, Optional.empty());
    }

    /** An operator wants this node to lead in this term. */
    public record LeaderChoice(NodeId node, long term) {}

    /** For a node that has applied no log. */
    public NodeInfo(NodeId node, StorageId storageId, long lastLogIndex, boolean draining) {
        this(
                node,
                storageId,
                lastLogIndex,
                draining,
                Optional.empty(),
                RulesVersion.latestNumber(),
                NodeProgress.PROMPT,
                "",
                NodePlacement.NONE,
                Optional.empty(),
                Succession.NONE,
                Optional.empty());
    }

    /** Whether its release is before {@link RulesFloor#RELEASE}. */
    public boolean isTooOld() {
        return newestRules < RulesFloor.VERSION.number();
    }

    /** Whether it has reported that it is stalled. */
    public boolean isStalled() {
        return progress.stalled();
    }

    /** Whether it has had no slow work lately. */
    boolean isPrompt() {
        return isPrompt(progress);
    }

    /** Whether a node with this progress has had no slow work lately. */
    public static boolean isPrompt(NodeProgress progress) {
        return !progress.stalled() && progress.promptFor().compareTo(Duration.ofSeconds(2)) >= 0;
    }
}
