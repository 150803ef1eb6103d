package dev.coordinator.server.raft;

import static dev.coordinator.server.raft.PeerAddressResolver.storageIdsOf;

import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotMetaTable;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.raft.DataDirectory.DataDirectoryException;
import dev.coordinator.server.raft.DataDirectory.DataDirectoryException.DirectoryProblem;
import dev.coordinator.server.raft.SnapshotFiles.SnapshotMetadata;
import dev.coordinator.server.replication.LogReplayer;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reader of the data of a stopped node: its last snapshot and every later entry, committed or not.
 *
 * <p>Reading takes part in no election, sends nothing and appends nothing. The data directory is locked meanwhile.
 */
public final class OfflineLogReader implements Closeable {

    private final DataDirectory directory;
    private final String group;

    /**
     * The end of a log.
     *
     * @param index 0 if the log is empty
     * @param voters the voters of the last configuration in the log, with the number of their data directory; during a
     *     change both the old and the new ones; empty if there is no configuration
     */
    public record LogEnd(long index, long term, Map<NodeId, StorageId> voters) {

        public LogEnd {
            voters = Map.copyOf(voters);
        }
    }

    private OfflineLogReader(DataDirectory directory, String group) {
        this.directory = directory;
        this.group = group;
    }

    /**
     * Opens and locks the data directory of a stopped node, even if it was retired.
     *
     * @throws DataDirectoryException if the directory belongs to another node, or is incomplete or locked
     */
    public static OfflineLogReader open(RaftNodeConfig settings) throws IOException {
        JRaftProcessSetup.prepare(settings.group());
        return new OfflineLogReader(
                DataDirectory.openOffline(settings.directory(), settings.clusterId(), settings.self()),
                settings.group());
    }

    /** Number of this data directory among those the node has had. */
    public StorageId storageId() {
        return directory.storageId();
    }

    /**
     * Passes the snapshot and every entry up to {@code max} to {@code replay}.
     *
     * @param maxIndex not before the snapshot
     * @throws DataDirectoryException if an entry or the snapshot is damaged or missing
     */
    public LogEnd replay(LogReplayer logReplayer, long maxIndex) throws IOException {
        LogEnd logEnd = new LogEnd(0, 0, Map.of());
        Optional<Path> snapshot = SnapshotMetadata.newestFolder(directory.snapshots());
        if (snapshot.isPresent()) {
            logEnd = install(snapshot.get(), logReplayer);
        }
        if (logEnd.index() > maxIndex) {
            throw new IllegalArgumentException("the snapshot in " + directory.snapshots() + " ends at entry "
                    + logEnd.index() + ", after entry " + maxIndex);
        }
        return Files.exists(directory.log().resolve("CURRENT")) ? replayLog(logReplayer, logEnd, maxIndex) : logEnd;
    }

    private LogEnd install(Path snapshot, LogReplayer logReplayer) throws IOException {
        SnapshotMeta meta = meta(snapshot);
        try {
            SnapshotMetadata.verify(snapshot, meta);
        } catch (IOException contradiction) {
            throw damaged(String.valueOf(contradiction.getMessage()));
        }
        try (InputStream state = SnapshotFiles.open(snapshot)) {
            logReplayer.installSnapshot(state);
        } catch (RuntimeException unreadable) {
            throw damaged("the snapshot " + snapshot + " can't be read: " + unreadable.getMessage());
        }
        List<String> peers = new ArrayList<>(meta.getOldPeersList());
        peers.addAll(meta.getPeersList());
        return new LogEnd(
                meta.getLastIncludedIndex(),
                meta.getLastIncludedTerm(),
                storageIdsOf(peers.stream().map(OfflineLogReader::peer).toList()));
    }

    private static PeerId peer(String text) {
        PeerId peer = new PeerId();
        peer.parse(text);
        return peer;
    }

    private SnapshotMeta meta(Path snapshot) throws IOException {
        LocalSnapshotMetaTable table = new LocalSnapshotMetaTable(new RaftOptions());
        Path file = snapshot.resolve(Snapshot.JRAFT_SNAPSHOT_META_FILE);
        if (!Files.exists(file) || !table.loadFromFile(file.toString()) || !table.hasMeta()) {
            throw damaged("the snapshot " + snapshot + " doesn't record which entries it covers");
        }
        return table.getMeta();
    }

    private LogEnd replayLog(LogReplayer logReplayer, LogEnd from, long maxIndex) throws IOException {
        try {
            RocksDbFileVerifier.prepareForOpening(directory.log());
        } catch (RocksDbFileVerifier.DamagedFileException broken) {
            throw damaged(String.valueOf(broken.getMessage()));
        }
        DefaultJRaftServiceFactory library = DefaultJRaftServiceFactory.newInstance();
        RocksDBLogStorage log = new RocksDBLogStorage(directory.log().toString(), new RaftOptions());
        RocksDbTuning.pinTableFormat(log);
        LogStorageOptions options = new LogStorageOptions();
        options.setGroupId(group);
        options.setConfigurationManager(new ConfigurationManager());
        options.setLogEntryCodecFactory(library.createLogEntryCodecFactory());
        if (!log.init(options)) {
            throw damaged("the log in " + directory.log() + " can't be opened");
        }
        try {
            requireNoLostEntries(Math.max(from.index(), log.getLastLogIndex()));
            LogEnd logEnd = from;
            for (long index = from.index() + 1; index <= Math.min(maxIndex, log.getLastLogIndex()); index++) {
                logEnd = replay(entry(log, index), logEnd.voters(), logReplayer);
            }
            return logEnd;
        } finally {
            log.shutdown();
        }
    }

    private void requireNoLostEntries(long last) throws DataDirectoryException {
        try {
            LogPositionFile.requireNoLostEntries(directory.meta(), last);
        } catch (IOException missing) {
            throw damaged(String.valueOf(missing.getMessage()));
        }
    }

    private LogEntry entry(LogStorage log, long index) throws DataDirectoryException {
        LogEntry entry = log.getEntry(index);
        if (entry == null || entry.isCorrupted()) {
            throw damaged("entry " + index + " of the log in " + directory.log() + " is damaged or missing");
        }
        return entry;
    }

    /** JRaft's own entries only change its configuration. */
    private LogEnd replay(LogEntry entry, Map<NodeId, StorageId> voters, LogReplayer logReplayer)
            throws DataDirectoryException {
        if (entry.getType() == EntryType.ENTRY_TYPE_DATA) {
            ByteBuffer data = entry.getData().duplicate();
            byte[] bytes = new byte[data.remaining()];
            data.get(bytes);
            try {
                logReplayer.apply(bytes);
            } catch (RuntimeException unreadable) {
                throw damaged("entry " + entry.getId().getIndex() + " can't be applied: " + unreadable.getMessage());
            }
        }
        boolean configures = entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION;
        return new LogEnd(
                entry.getId().getIndex(), entry.getId().getTerm(), configures ? storageIdsOf(peers(entry)) : voters);
    }

    private static List<PeerId> peers(LogEntry entry) {
        return Stream.of(entry.getOldPeers(), entry.getPeers())
                .filter(Objects::nonNull)
                .flatMap(List::stream)
                .toList();
    }

    private static DataDirectoryException damaged(String what) {
        return new DataDirectoryException(
                DirectoryProblem.DAMAGED,
                what + "; use the data of another surviving node, or restore the last backup");
    }

    /** Prevents any node from running on this directory again; {@code why} is shown when one tries. */
    public void retire(String why) throws IOException {
        directory.retire(why);
    }

    @Override
    public void close() throws IOException {
        directory.close();
    }
}
