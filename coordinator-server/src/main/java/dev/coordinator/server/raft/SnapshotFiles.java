package dev.coordinator.server.raft;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotMetaTable;
import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.server.replication.LogChecksumHistory.LogChecksum;
import dev.coordinator.server.replication.LogMetrics;
import dev.coordinator.server.replication.ReplicatedStateMachine;
import dev.coordinator.server.replication.ReplicatedStateMachine.SnapshotSource;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Snapshot file with the state. JRaft syncs its own files, but not this one. */
final class SnapshotFiles {

    static final String NAME = "state";

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotFiles.class);
    private static final int BUFFER_BYTES = 1 << 16;

    private SnapshotFiles() {}

    static void write(Path snapshot, SnapshotSource source) throws IOException {
        try (FileChannel file = FileChannel.open(
                        snapshot.resolve(NAME),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.WRITE);
                OutputStream out = new BufferedOutputStream(Channels.newOutputStream(file), BUFFER_BYTES)) {
            source.writeTo(out);
            out.flush();
            file.force(true);
        }
        DurableFiles.syncDirectory(snapshot);
    }

    /** Reports size and age of a snapshot on the disk, if they can be read. */
    static void reportSize(Path snapshot, long index, LogMetrics meter) {
        Path file = snapshot.resolve(NAME);
        try {
            meter.snapshotStored(
                    index, Files.size(file), Files.getLastModifiedTime(file).toMillis());
        } catch (IOException unavailable) {
            LOG.warn("event=snapshot-not-measured index={}", index, unavailable);
        }
    }

    /**
     * Verifies all files of a snapshot, and syncs them.
     *
     * @param index the last entry that it must cover
     * @throws IOException if a file is damaged, missing or unreadable
     */
    static void verify(Path snapshot, long index, ReplicatedStateMachine stateMachine) throws IOException {
        LocalSnapshotMetaTable table = new LocalSnapshotMetaTable(new RaftOptions());
        try {
            if (!table.loadFromFile(
                            snapshot.resolve(Snapshot.JRAFT_SNAPSHOT_META_FILE).toString())
                    || !table.hasMeta()) {
                throw new IOException("it doesn't record which entries it covers");
            }
        } catch (RuntimeException unreadable) {
            throw new IOException("its list of files can't be read", unreadable);
        }
        SnapshotMetadata.verify(snapshot, Snapshot.JRAFT_SNAPSHOT_PREFIX + index, table.getMeta());
        SnapshotChecksum.read(snapshot, index);
        if (!table.listFiles().containsAll(List.of(NAME, SnapshotMetadata.NAME))
                || !table.listFiles().stream().allMatch(name -> new File(snapshot.toFile(), name).isFile())) {
            throw new IOException("its list of files is wrong");
        }
        try (InputStream state = open(snapshot)) {
            stateMachine.verifySnapshot(state);
        }
    }

    /** Syncs the received files first, because the log that the snapshot replaces is deleted afterwards. */
    static InputStream open(Path snapshot) throws IOException {
        for (String ours : List.of(NAME, SnapshotMetadata.NAME, SnapshotChecksum.NAME)) {
            if (!ours.equals(SnapshotChecksum.NAME) || Files.exists(snapshot.resolve(ours))) {
                DurableFiles.syncExisting(snapshot.resolve(ours));
            }
        }
        DurableFiles.syncDirectory(snapshot);
        return new BufferedInputStream(Files.newInputStream(snapshot.resolve(NAME)), BUFFER_BYTES);
    }

    /**
     * Snapshot file with the checksum of the log entries that the snapshot covers.
     *
     * <p>It is separate from the other files, because older releases reject unknown content in those, but ignore unknown
     * files.
     */
    static final class SnapshotChecksum {

        static final String NAME = "checksum";

        private SnapshotChecksum() {}

        /** @param index the last entry that the snapshot covers */
        static void write(Path snapshot, long index, LogChecksum applied) throws IOException {
            String line = new LogChecksum(applied.origin(), index, applied.sum()) + "\n";
            DurableFiles.writeText(snapshot.resolve(NAME), line);
        }

        /**
         * Reads the checksum. If there is no such file, returns one that begins with this snapshot.
         *
         * @throws IOException if the file is damaged or belongs to another snapshot
         */
        static LogChecksum read(Path snapshot, long index) throws IOException {
            Path file = snapshot.resolve(NAME);
            if (!Files.exists(file)) {
                return new LogChecksum(index, index, 0);
            }
            return DurableFiles.readText(file)
                    .flatMap(line -> LogChecksum.parse(line.strip()))
                    .filter(checksum -> checksum.index() == index)
                    .orElseThrow(() -> new IOException("the snapshot " + snapshot + " is damaged: its file " + NAME
                            + " doesn't have the checksum of the log up to entry " + index));
        }
    }

    /**
     * Snapshot file with the metadata: the last entry that the snapshot covers, its term, and the voters.
     *
     * <p>JRaft stores them in a file without a checksum, and trusts it: after a bit flip a node could treat entries as
     * applied that it never received, or request votes from the wrong nodes. So they are stored a second time, with a
     * checksum, and both files must agree.
     */
    static final class SnapshotMetadata {

        static final String NAME = "place";

        private SnapshotMetadata() {}

        /** The last entry that the newest snapshot in a directory covers; 0 if there is none. */
        static long latestIndex(Path snapshots) throws IOException {
            return newestFolder(snapshots).map(SnapshotMetadata::index).orElse(0L);
        }

        /** The directory of the newest snapshot. */
        static Optional<Path> newestFolder(Path snapshots) throws IOException {
            if (!Files.isDirectory(snapshots)) {
                return Optional.empty();
            }
            try (Stream<Path> all = Files.list(snapshots)) {
                return all.filter(each -> name(each).startsWith(Snapshot.JRAFT_SNAPSHOT_PREFIX))
                        .max(Comparator.comparingLong(SnapshotMetadata::index));
            }
        }

        private static String name(Path snapshot) {
            return String.valueOf(snapshot.getFileName());
        }

        private static long index(Path snapshot) {
            return Long.parseLong(name(snapshot).substring(Snapshot.JRAFT_SNAPSHOT_PREFIX.length()));
        }

        static void write(Path snapshot, SnapshotMeta meta) throws IOException {
            DurableFiles.writeText(snapshot.resolve(NAME), lines(meta));
        }

        /** @throws IOException if JRaft's metadata, {@code meta}, contradicts this file or the snapshot's name */
        static void verify(Path snapshot, SnapshotMeta meta) throws IOException {
            verify(snapshot, name(snapshot), meta);
        }

        private static void verify(Path snapshot, String finalName, SnapshotMeta meta) throws IOException {
            String name = Snapshot.JRAFT_SNAPSHOT_PREFIX + meta.getLastIncludedIndex();
            String written = Files.readString(snapshot.resolve(NAME), StandardCharsets.ISO_8859_1);
            if (!name.equals(finalName) || !written.equals(DurableFiles.withChecksum(lines(meta)))) {
                throw new IOException("the snapshot " + snapshot
                        + " is damaged: its files disagree about the last entry that it covers, or about the voters");
            }
        }

        private static String lines(SnapshotMeta meta) {
            return "entry=" + meta.getLastIncludedIndex() + "\n"
                    + "term=" + meta.getLastIncludedTerm() + "\n"
                    + "voters=" + joined(meta.getPeersList()) + "\n"
                    + "voters-before=" + joined(meta.getOldPeersList()) + "\n";
        }

        private static String joined(List<String> peers) {
            return String.join(",", peers);
        }
    }
}
