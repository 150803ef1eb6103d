package dev.coordinator.server.fuzz;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/** Writer of correct checksums, so that fuzzed input gets past the checksum test. */
public final class ChecksumFixer {

    private static final String OF_LINES = "crc32c=";

    private ChecksumFixer() {}

    public static long of(byte[] bytes, int from, int count) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, from, count);
        return crc.getValue();
    }

    /** For a text whose last line is the checksum of all lines before it. */
    public static byte[] ofLines(byte[] text) {
        String all = new String(text, StandardCharsets.UTF_8);
        int last = all.lastIndexOf(OF_LINES);
        String lines = last < 0 ? all : all.substring(0, last);
        byte[] bytes = lines.getBytes(StandardCharsets.UTF_8);
        return (lines + OF_LINES + String.format("%08x", of(bytes, 0, bytes.length)) + "\n")
                .getBytes(StandardCharsets.UTF_8);
    }

    /** For a snapshot, whose last eight bytes are the checksum of all bytes before them. */
    public static byte[] ofSnapshot(byte[] snapshot) {
        byte[] fixed = snapshot.clone();
        int end = fixed.length - Long.BYTES;
        if (end > 0) {
            ByteBuffer.wrap(fixed).putLong(end, of(fixed, 0, end));
        }
        return fixed;
    }

    /** For a backup, in which a checksum follows each record. */
    public static byte[] ofBackup(byte[] backup, int magic) {
        ByteBuffer fixed = ByteBuffer.wrap(backup.clone());
        int at = magic;
        while (at + 2 * Integer.BYTES <= fixed.capacity()) {
            int length = fixed.getInt(at);
            int end = at + Integer.BYTES + length;
            if (length < 0 || end < 0 || end + Integer.BYTES > fixed.capacity()) {
                break;
            }
            fixed.putInt(end, (int) of(fixed.array(), at + Integer.BYTES, length));
            at = end + Integer.BYTES;
        }
        return fixed.array();
    }
}
