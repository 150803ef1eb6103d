package dev.coordinator.common.backup;

import com.google.common.hash.Hashing;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.coordinator.v1.BackupRecord;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/**
 * Framing of a backup file: eight bytes of magic, then records. Each record has its length in four bytes before it and
 * its CRC-32C in four bytes after it, both big-endian.
 */
public final class BackupFraming {

    public static final int MAGIC_BYTES = 8;

    private static final byte[] MAGIC = "COORDBAK".getBytes(StandardCharsets.US_ASCII);
    private static final int MAX_RECORD_BYTES = 1 << 20;

    private BackupFraming() {}

    public static void writeMagic(DataOutputStream out) throws IOException {
        out.write(MAGIC);
    }

    public static void write(BackupRecord record, DataOutputStream out) throws IOException {
        byte[] message = record.toByteArray();
        out.writeInt(message.length);
        out.write(message);
        out.writeInt(Hashing.crc32c().hashBytes(message).asInt());
    }

    /** Reads the first bytes, and returns whether they are those of a backup. */
    public static boolean readMagic(DataInputStream in) throws IOException {
        return Arrays.equals(in.readNBytes(MAGIC_BYTES), MAGIC);
    }

    /**
     * Reads the next record; empty at the end of the file.
     *
     * @throws EOFException if the file ends within the record
     * @throws InvalidProtocolBufferException if the record is damaged
     */
    public static Optional<BackupRecord> read(DataInputStream in) throws IOException {
        int first = in.read();
        if (first < 0) {
            return Optional.empty();
        }
        int length = first << 24 | in.readUnsignedByte() << 16 | in.readUnsignedShort();
        if (length < 0 || length > MAX_RECORD_BYTES) {
            throw new InvalidProtocolBufferException("the record is too long");
        }
        byte[] message = new byte[length];
        in.readFully(message);
        if (in.readInt() != Hashing.crc32c().hashBytes(message).asInt()) {
            throw new InvalidProtocolBufferException("the checksum doesn't match");
        }
        return Optional.of(BackupRecord.parseFrom(message));
    }
}
