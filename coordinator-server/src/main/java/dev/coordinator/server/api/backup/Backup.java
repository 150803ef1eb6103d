package dev.coordinator.server.api.backup;

import dev.coordinator.lease.StateSnapshot;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.revision.KnownTokens;

/** State of a cluster after one log entry, with its metadata and what its node knew about tokens. */
public record Backup(BackupMetadata metadata, StateSnapshot snapshot, KnownTokens tokens) {

    /** For a cluster whose access rules are not from {@code coordctl setup}. */
    public Backup(BackupMetadata metadata, StateSnapshot snapshot) {
        this(metadata, snapshot, KnownTokens.NONE);
    }

    /** Number of instances in all pools. */
    public long instances() {
        return snapshot.pools().stream()
                .mapToLong(pool -> pool.instances().size())
                .sum();
    }

    /**
     * Metadata of a backup.
     *
     * @param node that made it
     * @param logIndex of the last log entry in it, above 0
     * @param term of the last entry if the log of a stopped node was read; otherwise the highest term that the node knew
     * @param savedMillis when it was made, by the node's wall clock
     * @param version of the software that made it
     */
    public record BackupMetadata(
            String clusterId,
            NodeId node,
            BackupOrigin source,
            long logIndex,
            long term,
            long savedMillis,
            String version) {

        public BackupMetadata {
            if (logIndex < 1) {
                throw new IllegalArgumentException("the log index of a backup must be above 0, not " + logIndex);
            }
        }

        /** How the backup was made. */
        public enum BackupOrigin {
            /** Linearizable read: it contains every decision that was sent to a client before. */
            QUORUM,
            /** Read of the state that one running node had applied. */
            NODE,
            /** Read from the log of a stopped node. */
            SURVIVOR
        }
    }
}
