package dev.coordinator.server.raft;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.server.raft.DataDirectory.DataDirectoryException;
import dev.coordinator.server.raft.SnapshotFiles.SnapshotMetadata;
import dev.coordinator.server.replication.ReplicatedStateMachine.SnapshotSource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Snapshot that the nodes of a new cluster start from, as if the cluster's log had led to it.
 *
 * <p>All nodes of the cluster must start from the same snapshot. The members are those of the configuration.
 *
 * @param index the last entry that the snapshot covers, above 0; the log continues after it
 */
public record InitialSnapshot(long index, SnapshotSource source) {

    /** A new group has had no election; the first leader has a higher term. */
    private static final long TERM = 1;

    public InitialSnapshot {
        if (index < 1) {
            throw new IllegalArgumentException("an initial snapshot covers at least 1 entry, not " + index);
        }
    }

    /**
     * Creates the data directory of a node that starts from this snapshot.
     *
     * @param replacedClusterId the cluster whose nodes this one tells to retire
     * @param files the content of each further file, by its name
     * @throws DataDirectoryException if the directory is not empty
     */
    public void bootstrap(RaftNodeConfig settings, Optional<String> replacedClusterId, Map<String, String> files)
            throws IOException {
        JRaftProcessSetup.prepare(settings.group());
        DataDirectory.bootstrap(
                settings.directory(),
                settings.clusterId(),
                settings.self(),
                replacedClusterId,
                files,
                folder -> write(folder, settings));
    }

    private void write(Path folder, RaftNodeConfig settings) throws IOException {
        LocalSnapshotStorage storage = new LocalSnapshotStorage(folder.toString(), "", new RaftOptions());
        if (!storage.init(null)) {
            throw new IOException("can't create the initial snapshot in " + folder);
        }
        try (SnapshotWriter writer = storage.create()) {
            SnapshotFiles.write(Path.of(writer.getPath()), source);
            SnapshotMeta.Builder meta =
                    SnapshotMeta.newBuilder().setLastIncludedIndex(index).setLastIncludedTerm(TERM);
            PeerAddressResolver.initialConfiguration(settings.members().keySet())
                    .listPeers()
                    .forEach(peer -> meta.addPeers(peer.toString()));
            SnapshotMetadata.write(Path.of(writer.getPath()), meta.build());
            if (!writer.addFile(SnapshotFiles.NAME)
                    || !writer.addFile(SnapshotMetadata.NAME)
                    || !writer.saveMeta(meta.build())) {
                throw new IOException("can't complete the initial snapshot in " + folder);
            }
        }
        DurableFiles.syncDirectory(folder);
    }
}
