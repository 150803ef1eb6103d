package dev.coordinator.cli.backup;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.Timestamps;
import dev.coordinator.common.backup.BackupFraming;
import dev.coordinator.v1.BackupEnd;
import dev.coordinator.v1.BackupHeader;
import dev.coordinator.v1.BackupRecord;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** A backup in a folder, with the two records that say which state it has. */
record StoredBackup(Path file, BackupHeader header, BackupEnd end) {

    /** Reads the first and the last record, and skips the state between them. */
    static StoredBackup read(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            DataInputStream in = new DataInputStream(Channels.newInputStream(channel));
            VerifiedBackup.requireMagic(in);
            BackupRecord first =
                    BackupFraming.read(in).filter(BackupRecord::hasHeader).orElseThrow(VerifiedBackup::damaged);
            long lastAt = channel.position();
            while (channel.position() < channel.size()) {
                lastAt = channel.position();
                long lengthWithChecksum = Integer.toUnsignedLong(in.readInt()) + Integer.BYTES;
                channel.position(channel.position() + lengthWithChecksum);
            }
            channel.position(lastAt);
            BackupRecord last =
                    BackupFraming.read(in).filter(BackupRecord::hasEnd).orElseThrow(VerifiedBackup::damaged);
            return new StoredBackup(file, first.getHeader(), last.getEnd());
        } catch (EOFException | InvalidProtocolBufferException _) {
            throw VerifiedBackup.damaged();
        }
    }

    long logIndex() {
        return header.getLogIndex();
    }

    /** Whether this state has developed from that of another backup with the same cluster id. */
    boolean continues(StoredBackup older) {
        return older.logIndex() <= logIndex()
                && older.header.getClusterTimeMs() <= header.getClusterTimeMs()
                && older.header.getHighestEpoch() <= header.getHighestEpoch()
                && (older.end.getOriginMs() == 0
                        ? existedAtTheTimeOf(older)
                        : older.end.getOriginMs() == end.getOriginMs());
    }

    /** For a backup from before version 7 of the rules: a cluster that was created again is younger than that backup. */
    private boolean existedAtTheTimeOf(StoredBackup older) {
        long then = Timestamps.toMillis(older.header.getSavedTime());
        return Timestamps.toMillis(header.getSavedTime()) - header.getClusterTimeMs() <= then
                || (end.getOldestChangeMs() > 0 && end.getOldestChangeMs() <= then);
    }
}
