package dev.coordinator.server.api.backup;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import dev.coordinator.server.api.backup.Backup.BackupMetadata;
import dev.coordinator.server.api.message.PoolProtoMapper;
import dev.coordinator.server.replication.codec.SnapshotCodec;
import dev.coordinator.server.revision.KnownTokens;
import dev.coordinator.v1.BackupEnd;
import dev.coordinator.v1.BackupHeader;
import dev.coordinator.v1.BackupPart;
import dev.coordinator.v1.BackupRecord;
import dev.coordinator.v1.BackupSource;
import dev.coordinator.v1.BackupTokens;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/** Converts a backup to the records in which it is sent and stored, one at a time. */
public final class BackupRecordWriter {

    static final int FORMAT = 1;

    /** Largest part of the state in one record. */
    static final int MAX_PART_BYTES = 1 << 16;

    private BackupRecordWriter() {}

    /** Receives records in order. May block, which slows down the writer. */
    @FunctionalInterface
    public interface Sink {
        /**
         * Accepts the next record.
         *
         * @param poolsWritten number of pools in the records up to this one
         */
        void accept(BackupRecord record, int poolsWritten) throws IOException;
    }

    /** Writes {@code backup} to {@code sink}. Never holds more than one part in memory. */
    public static void write(Backup backup, Sink sink) throws IOException {
        sink.accept(BackupRecord.newBuilder().setHeader(header(backup)).build(), 0);
        Parts parts = new Parts(sink);
        OutputStream whole = new BufferedOutputStream(parts, MAX_PART_BYTES);
        SnapshotCodec.write(backup.snapshot(), whole, pools -> parts.poolsWritten = pools);
        whole.flush();
        // Not in the header, in which earlier releases reject an unknown field.
        BackupEnd.Builder end = parts.end().toBuilder()
                .setOriginMs(backup.snapshot().policy().originWallMillis())
                .setOldestChangeMs(oldestChangeMillis(backup));
        if (!backup.tokens().equals(KnownTokens.NONE)) {
            end.setTokens(BackupTokens.newBuilder()
                    .addAllRevoked(backup.tokens().revoked().ids())
                    .putAllCallers(backup.tokens().callers()));
        }
        sink.accept(BackupRecord.newBuilder().setEnd(end).build(), parts.poolsWritten);
    }

    private static long oldestChangeMillis(Backup backup) {
        return backup.snapshot().pools().stream()
                .filter(pool -> !pool.history().isEmpty())
                .mapToLong(pool -> pool.history().getFirst().wallMillis())
                .min()
                .orElse(0);
    }

    static BackupHeader header(Backup backup) {
        BackupMetadata backupMetadata = backup.metadata();
        BackupHeader.Builder header = BackupHeader.newBuilder()
                .setFormat(FORMAT)
                .setClusterId(backupMetadata.clusterId())
                .setNodeId(backupMetadata.node().value())
                .setSource(toProto(backupMetadata.source()))
                .setLogIndex(backupMetadata.logIndex())
                .setTerm(backupMetadata.term())
                .setClusterTimeMs(backup.snapshot().time().millis())
                .setSavedTime(PoolProtoMapper.timestamp(backupMetadata.savedMillis()))
                .setPools(backup.snapshot().pools().size())
                .setInstances(backup.instances())
                .setHighestEpoch(backup.snapshot().lastEpoch())
                .setVersion(backupMetadata.version());
        if (backup.snapshot().newestWallMillis() > 0) {
            header.setNewestTime(PoolProtoMapper.timestamp(backup.snapshot().newestWallMillis()));
        }
        return header.build();
    }

    private static BackupSource toProto(BackupMetadata.BackupOrigin source) {
        return switch (source) {
            case QUORUM -> BackupSource.BACKUP_SOURCE_QUORUM;
            case NODE -> BackupSource.BACKUP_SOURCE_NODE;
            case SURVIVOR -> BackupSource.BACKUP_SOURCE_SURVIVOR;
        };
    }

    static long millis(Timestamp timestamp) {
        return timestamp.getSeconds() * 1_000 + timestamp.getNanos() / 1_000_000;
    }

    /** Turns each write into parts; a buffer in front of it collects small writes. */
    private static final class Parts extends OutputStream {

        private final Sink sink;
        private final Hasher digest = Hashing.sha256().newHasher();
        private long bytes;
        private int poolsWritten;

        Parts(Sink sink) {
            this.sink = sink;
        }

        @Override
        public void write(int single) throws IOException {
            write(new byte[] {(byte) single}, 0, 1);
        }

        @Override
        public void write(byte[] data, int from, int count) throws IOException {
            for (int done = 0; done < count; done += MAX_PART_BYTES) {
                part(data, from + done, Math.min(MAX_PART_BYTES, count - done));
            }
        }

        private void part(byte[] data, int from, int count) throws IOException {
            digest.putBytes(data, from, count);
            bytes += count;
            BackupPart part = BackupPart.newBuilder()
                    .setData(ByteString.copyFrom(data, from, count))
                    .build();
            sink.accept(BackupRecord.newBuilder().setPart(part).build(), poolsWritten);
        }

        BackupEnd end() {
            return BackupEnd.newBuilder()
                    .setBytes(bytes)
                    .setSha256(ByteString.copyFrom(digest.hash().asBytes()))
                    .build();
        }
    }
}
