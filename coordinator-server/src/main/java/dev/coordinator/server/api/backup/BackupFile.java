package dev.coordinator.server.api.backup;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.common.hash.HashingInputStream;
import com.google.common.io.CountingInputStream;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.coordinator.common.backup.BackupFraming;
import dev.coordinator.common.backup.RestoreChecks;
import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.common.text.RevokedTokens;
import dev.coordinator.lease.StateSnapshot;
import dev.coordinator.server.api.backup.Backup.BackupMetadata;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.replication.codec.DecodingException;
import dev.coordinator.server.replication.codec.SnapshotCodec;
import dev.coordinator.server.revision.KnownTokens;
import dev.coordinator.v1.BackupEnd;
import dev.coordinator.v1.BackupHeader;
import dev.coordinator.v1.BackupRecord;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/** Backup file, in the {@link BackupFraming}. Its last record contains the SHA-256 of the state. */
public final class BackupFile {

    private BackupFile() {}

    /**
     * Writes a file atomically: it exists either completely or not at all, and is durable once this method returns.
     *
     * @throws FileAlreadyExistsException if a file of that name exists; it is not changed
     */
    public static void write(Path named, Backup backup) throws IOException {
        if (Files.exists(named)) {
            throw new FileAlreadyExistsException(named.toString());
        }
        Path file = DurableFiles.regularTarget(named);
        Path folder = file.toAbsolutePath().getParent();
        Path unfinished = Files.createTempFile(folder, file.getFileName().toString(), ".partial");
        try {
            writeAll(unfinished, backup);
            DurableFiles.replace(file, unfinished);
        } finally {
            Files.deleteIfExists(unfinished);
        }
    }

    private static void writeAll(Path file, Backup backup) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE);
                OutputStream buffered = new BufferedOutputStream(Channels.newOutputStream(channel))) {
            DataOutputStream out = new DataOutputStream(buffered);
            BackupFraming.writeMagic(out);
            BackupRecordWriter.write(backup, (record, _) -> BackupFraming.write(record, out));
            out.flush();
            channel.force(true);
        }
    }

    /**
     * Reads a backup completely and verifies all checksums.
     *
     * @throws BackupException if the file is not a backup, incomplete, of a later format, or inconsistent
     */
    public static LoadedBackup read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return new BackupReader(file.toString(), in).read();
        }
    }

    /** Reader for one backup file. Errors name the position in the file. */
    static final class BackupReader {

        private final String name;
        private final HashingInputStream fingerprint;
        private final Hasher digest = Hashing.sha256().newHasher();
        private final CountingInputStream counter;
        private final DataInputStream in;
        private long offset;
        private long bytes;
        private boolean ended;
        private KnownTokens tokens = KnownTokens.NONE;

        BackupReader(String name, InputStream in) {
            this.name = name;
            this.fingerprint = new HashingInputStream(Hashing.sha256(), new BufferedInputStream(in));
            this.counter = new CountingInputStream(fingerprint);
            this.in = new DataInputStream(counter);
        }

        LoadedBackup read() throws IOException {
            BackupHeader header = header();
            StateSnapshot snapshot = snapshot();
            if (in.read() >= 0) {
                throw new BackupException(name + " has data after its end; it is damaged");
            }
            Backup backup = new Backup(metadata(header), snapshot, tokens);
            if (!BackupRecordWriter.header(backup).equals(header)) {
                throw new BackupException(name + " is inconsistent: its header does not match its state");
            }
            return new LoadedBackup(backup, fingerprint.hash().toString());
        }

        private BackupHeader header() throws IOException {
            if (!BackupFraming.readMagic(in)) {
                throw new BackupException(name + " is not a backup of a coordinator");
            }
            offset = counter.getCount();
            BackupRecord first = nextRecord();
            if (!first.hasHeader()) {
                throw damaged();
            }
            if (first.getHeader().getFormat() != BackupRecordWriter.FORMAT) {
                throw new BackupException(name + " has format "
                        + Integer.toUnsignedString(first.getHeader().getFormat()) + ", this release reads "
                        + BackupRecordWriter.FORMAT + "; use the release that wrote it, or a newer one");
            }
            return first.getHeader();
        }

        private StateSnapshot snapshot() throws IOException {
            try {
                return SnapshotCodec.read(new StateInputStream()).state();
            } catch (DecodingException unreadable) {
                throw new BackupException(
                        "the state in " + name + " can't be read by this release: " + unreadable.getMessage(),
                        unreadable);
            }
        }

        private BackupMetadata metadata(BackupHeader header) throws BackupException {
            try {
                return new BackupMetadata(
                        header.getClusterId(),
                        new NodeId(header.getNodeId()),
                        source(header),
                        header.getLogIndex(),
                        header.getTerm(),
                        BackupRecordWriter.millis(header.getSavedTime()),
                        header.getVersion());
            } catch (IllegalArgumentException wrong) {
                throw new BackupException("the header of " + name + " is invalid: " + wrong.getMessage(), wrong);
            }
        }

        private static BackupMetadata.BackupOrigin source(BackupHeader header) {
            return switch (header.getSource()) {
                case BACKUP_SOURCE_QUORUM -> BackupMetadata.BackupOrigin.QUORUM;
                case BACKUP_SOURCE_NODE -> BackupMetadata.BackupOrigin.NODE;
                case BACKUP_SOURCE_SURVIVOR -> BackupMetadata.BackupOrigin.SURVIVOR;
                case BACKUP_SOURCE_UNSPECIFIED, UNRECOGNIZED ->
                    throw new IllegalArgumentException("source " + header.getSourceValue());
            };
        }

        private BackupRecord nextRecord() throws IOException {
            try {
                BackupRecord record = BackupFraming.read(in).orElseThrow(EOFException::new);
                offset = counter.getCount();
                return record;
            } catch (EOFException _) {
                throw new BackupException(
                        name + " is truncated after " + offset + " valid bytes; save or copy it again");
            } catch (InvalidProtocolBufferException _) {
                throw damaged();
            }
        }

        private BackupException damaged() {
            return new BackupException(
                    name + " is damaged after byte " + offset + ": a checksum does not match; use another copy");
        }

        private void verifyEnd(BackupEnd end) throws BackupException {
            boolean whole = end.getBytes() == bytes
                    && end.getSha256().equals(ByteString.copyFrom(digest.hash().asBytes()));
            if (!whole) {
                throw new BackupException(name + " is damaged: its overall checksum does not match; use another copy");
            }
            tokens = new KnownTokens(
                    new RevokedTokens(end.getTokens().getRevokedList()),
                    end.getTokens().getCallersMap());
            ended = true;
        }

        /** Stream over the data of all parts; ends when the end record was verified. */
        private final class StateInputStream extends InputStream {

            private byte[] part = {};
            private int used;

            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
            }

            @Override
            public int read(byte[] into, int from, int count) throws IOException {
                if (count == 0) {
                    return 0;
                }
                if (used == part.length && !nextPart()) {
                    return -1;
                }
                int taken = Math.min(count, part.length - used);
                System.arraycopy(part, used, into, from, taken);
                used += taken;
                return taken;
            }

            private boolean nextPart() throws IOException {
                if (ended) {
                    return false;
                }
                BackupRecord record = nextRecord();
                if (record.hasEnd()) {
                    verifyEnd(record.getEnd());
                    return false;
                }
                if (!record.hasPart() || record.getPart().getData().isEmpty()) {
                    throw damaged();
                }
                part = record.getPart().getData().toByteArray();
                used = 0;
                digest.putBytes(part);
                bytes += part.length;
                return true;
            }
        }
    }

    /**
     * Backup that was read from a file.
     *
     * @param fingerprint SHA-256 of the whole file, in hexadecimal
     */
    public record LoadedBackup(Backup backup, String fingerprint) {

        /** Why it can't be restored, by the check that {@code coordctl backup verify} uses too. */
        public Optional<String> findDefect() {
            return RestoreChecks.findDefect(BackupRecordWriter.header(backup));
        }

        /** Present if the clock of a restore is behind the time at which this backup was saved. */
        public Optional<String> clockWarning(long nowMillis) {
            return RestoreChecks.clockWarning(backup.metadata().savedMillis(), nowMillis);
        }
    }

    /** Thrown when a file is not a backup that this release can read. The message says why; a retry is useless. */
    public static final class BackupException extends IOException {

        BackupException(String message) {
            super(message);
        }

        BackupException(String message, Throwable cause) {
            super(message, cause);
        }
    }
}
