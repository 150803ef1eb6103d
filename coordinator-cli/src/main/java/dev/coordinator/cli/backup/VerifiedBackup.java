package dev.coordinator.cli.backup;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.coordinator.command.text.Formats;
import dev.coordinator.command.text.KeyValueList;
import dev.coordinator.command.text.Style;
import dev.coordinator.common.backup.BackupFraming;
import dev.coordinator.common.backup.RestoreChecks;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.v1.BackupEnd;
import dev.coordinator.v1.BackupHeader;
import dev.coordinator.v1.BackupRecord;
import dev.coordinator.v1.BackupSource;
import dev.coordinator.v1.BackupTokens;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.Optional;

/** Backup file whose records and checksums were verified. */
public record VerifiedBackup(Path file, BackupHeader header, BackupTokens tokens, long size) {

    private static final int USUAL_SKEW_SECONDS = 60;

    /**
     * Reads a file and verifies its checksums.
     *
     * @throws InvalidBackupException when it is not a backup, incomplete, of a later format, or can't be restored
     * @throws IOException when the file can't be read
     */
    public static VerifiedBackup verify(Path file) throws IOException {
        RecordValidator validator = new RecordValidator();
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
            requireMagic(in);
            for (Optional<BackupRecord> record = BackupFraming.read(in);
                    record.isPresent();
                    record = BackupFraming.read(in)) {
                validator.accept(record.get());
            }
        } catch (EOFException cut) {
            throw validator.truncated();
        } catch (InvalidProtocolBufferException unreadable) {
            throw damaged();
        }
        return new VerifiedBackup(file, validator.requireComplete(), validator.tokens(), Files.size(file));
    }

    KeyValueList describe(ZoneId zone) {
        return new KeyValueList()
                .add("Cluster", header.getClusterId())
                .add("Saved", Formats.timestamp(header.getSavedTime(), zone) + " by " + header.getNodeId())
                .add(
                        "Contains",
                        source(header.getSource()),
                        header.getSource() == BackupSource.BACKUP_SOURCE_QUORUM ? Style.GOOD : Style.WARNING)
                .add("Log", "entry " + Long.toUnsignedString(header.getLogIndex()) + ", term " + header.getTerm())
                .add("Newest entry", newestEntry(zone))
                .add("Cluster time", DurationText.rough(header.getClusterTimeMs()))
                .add("Pools", Long.toUnsignedString(header.getPools()))
                .add("Instances", Long.toUnsignedString(header.getInstances()))
                .add("Highest epoch", Long.toUnsignedString(header.getHighestEpoch()))
                .add("Release", header.getVersion())
                .add("Size", Formats.bytes(size));
    }

    /** The header has the highest time of any entry. A leader whose clock was ahead has put that into the future. */
    private String newestEntry(ZoneId zone) {
        String newest = Formats.timestamp(header.getNewestTime(), zone);
        return header.getNewestTime().getSeconds() - header.getSavedTime().getSeconds() > USUAL_SKEW_SECONDS
                ? "unknown: a leader's clock once showed " + newest
                : newest;
    }

    private static String source(BackupSource source) {
        return switch (source) {
            case BACKUP_SOURCE_QUORUM -> "everything confirmed before it was saved";
            case BACKUP_SOURCE_NODE -> "state of one node; later changes may be missing";
            case BACKUP_SOURCE_SURVIVOR -> "state of the survivor of a lost quorum; changes may be missing";
            case BACKUP_SOURCE_UNSPECIFIED, UNRECOGNIZED -> "unknown to this version of coordctl";
        };
    }

    /** Returns a clause such as "entry 12 of cluster c, 2 pools, ...". */
    static String summary(BackupHeader header) {
        return "entry " + Long.toUnsignedString(header.getLogIndex()) + " of cluster " + header.getClusterId() + ", "
                + Formats.count(header.getPools(), "pool") + ", " + Formats.count(header.getInstances(), "instance")
                + ", highest epoch " + Long.toUnsignedString(header.getHighestEpoch());
    }

    static void requireMagic(DataInputStream in) throws IOException {
        if (!BackupFraming.readMagic(in)) {
            throw new InvalidBackupException("it is not a Coordinator backup");
        }
    }

    static InvalidBackupException damaged() {
        return new InvalidBackupException("it is damaged: a checksum doesn't match; use another copy");
    }

    /** Validator for the records of a backup in their order: a header, parts, and an end with their checksum. */
    static final class RecordValidator {

        private static final int FORMAT = 1;

        private final Hasher digest = Hashing.sha256().newHasher();
        private BackupHeader header = BackupHeader.getDefaultInstance();
        private BackupTokens tokens = BackupTokens.getDefaultInstance();
        private long bytes;
        private boolean hasHeader;
        private boolean hasEnd;

        void accept(BackupRecord record) throws InvalidBackupException {
            if (hasEnd) {
                throw truncated();
            }
            switch (record.getRecordCase()) {
                case HEADER -> begin(record.getHeader());
                case PART -> add(record.getPart().getData());
                case END -> end(record.getEnd());
                case RECORD_NOT_SET ->
                    throw new InvalidBackupException("it has a record that this version of coordctl doesn't know");
            }
        }

        private void begin(BackupHeader first) throws InvalidBackupException {
            if (first.getFormat() != FORMAT) {
                throw new InvalidBackupException("it has format " + Integer.toUnsignedString(first.getFormat())
                        + ", but this coordctl reads format " + FORMAT
                        + "; use the release that wrote it, or a newer one");
            }
            Optional<String> defect = RestoreChecks.findDefect(first);
            if (defect.isPresent()) {
                throw new InvalidBackupException("it can't be restored: " + defect.get());
            }
            require(!hasHeader);
            header = first;
            hasHeader = true;
        }

        private void add(ByteString data) throws InvalidBackupException {
            require(hasHeader && !data.isEmpty());
            data.asReadOnlyByteBufferList().forEach(digest::putBytes);
            bytes += data.size();
        }

        private void end(BackupEnd end) throws InvalidBackupException {
            require(hasHeader);
            hasEnd = true;
            tokens = end.getTokens();
            if (end.getBytes() != bytes
                    || !end.getSha256().equals(ByteString.copyFrom(digest.hash().asBytes()))) {
                throw new InvalidBackupException("it is damaged: the overall checksum doesn't match; use another copy");
            }
        }

        private static void require(boolean inOrder) throws InvalidBackupException {
            if (!inOrder) {
                throw new InvalidBackupException("it is damaged: its records are not in order");
            }
        }

        /** The header; the default instance before it was read. */
        BackupHeader header() {
            return header;
        }

        /** What the end says about tokens; the default instance before it was read. */
        BackupTokens tokens() {
            return tokens;
        }

        /** Returns the header of a complete backup. */
        BackupHeader requireComplete() throws InvalidBackupException {
            if (!hasEnd) {
                throw truncated();
            }
            return header;
        }

        /** Returns the exception for a file that ends early, or continues after its end. */
        InvalidBackupException truncated() {
            return new InvalidBackupException(
                    hasEnd
                            ? "it is damaged: there is data after its end; use another copy"
                            : "it is incomplete; save or copy it again");
        }
    }

    /** Exception for a file or a stream that is not a complete, valid backup; the message says why. */
    static final class InvalidBackupException extends IOException {

        InvalidBackupException(String message) {
            super(message);
        }
    }
}
