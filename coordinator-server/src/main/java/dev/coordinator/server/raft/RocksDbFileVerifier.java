package dev.coordinator.server.raft;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifier of RocksDB's manifest and write-ahead log, run before the database opens them.
 *
 * <p>After a power cut these files can end anywhere, in the middle of a record that was never acknowledged. RocksDB
 * treats a record that extends beyond the file as such a torn write, and drops what follows. But a record's checksum
 * does not cover its length: if the length is damaged, acknowledged entries would be lost silently. On a damaged type
 * RocksDB may wait forever.
 *
 * <p>The format is that of <a href="https://github.com/facebook/rocksdb/wiki/Write-Ahead-Log-File-Format">RocksDB's
 * logs</a>: blocks of 32 KiB with records of a masked CRC-32C over type and payload, a length, a type and the payload.
 * No record crosses the end of a block.
 */
final class RocksDbFileVerifier {

    private static final Logger LOG = LoggerFactory.getLogger(RocksDbFileVerifier.class);
    private static final Pattern WRITE_AHEAD = Pattern.compile("\\d+\\.log");
    private static final String CURRENT = "CURRENT";

    private static final int BLOCK_BYTES = 1 << 15;
    private static final int HEADER_BYTES = 7;
    private static final int LENGTH_AT = 4;
    private static final int TYPE_AT = 6;

    /** Types: 1 full record, 2 first, 3 middle and 4 last fragment. RocksDB writes no others here. */
    private static final int MAX_TYPE = 4;

    private static final int FIRST_PART = 2;

    /** The smallest unit that a disk writes as a whole. */
    private static final int SECTOR_BYTES = 512;

    private RocksDbFileVerifier() {}

    /** Thrown if a file is readable but its content is invalid. */
    static final class DamagedFileException extends IOException {

        DamagedFileException(Path file, long at) {
            super(file + " is damaged at byte " + at);
        }
    }

    /**
     * Verifies the files in {@code folder}, and cuts a torn last write off, because RocksDB rejects one with missing
     * pages. Changes nothing if a file is damaged.
     *
     * @throws DamagedFileException if a file is damaged other than by a torn last write
     * @throws IOException if a file can't be read or written
     */
    static void prepareForOpening(Path folder) throws IOException {
        for (Map.Entry<Path, Long> torn : verify(folder).entrySet()) {
            try (FileChannel file = FileChannel.open(torn.getKey(), StandardOpenOption.WRITE)) {
                long removed = file.size() - torn.getValue();
                file.truncate(torn.getValue()).force(true);
                LOG.warn("event=torn-write-removed file={} bytes={}", torn.getKey(), removed);
            }
        }
    }

    /**
     * Verifies the files in {@code folder}. Does nothing if there is no database.
     *
     * @return the files that end with a torn write, each with the length of its valid part
     * @throws DamagedFileException if a file is damaged other than by a torn last write
     * @throws IOException if a file can't be read
     */
    static Map<Path, Long> verify(Path folder) throws IOException {
        if (!Files.exists(folder.resolve(CURRENT))) {
            return Map.of();
        }
        String manifest = Files.readString(folder.resolve(CURRENT), StandardCharsets.ISO_8859_1)
                .strip();
        List<Path> read;
        try (Stream<Path> files = Files.list(folder)) {
            // By number, so the newest write-ahead log precedes the manifest.
            read = files.filter(file -> name(file).equals(manifest) || isWriteAhead(file))
                    .sorted(Comparator.comparingInt((Path file) -> name(file).length())
                            .thenComparing(RocksDbFileVerifier::name))
                    .toList();
        }
        Map<Path, Long> torn = new TreeMap<>();
        for (int i = 0; i < read.size(); i++) {
            Path file = read.get(i);
            // The manifest is never cut: its last record may be old, and name a file with entries.
            boolean hasLastWrite = isWriteAhead(file) && !hasWriteAheadData(read.subList(i + 1, read.size()));
            long valid = verifyFile(file, hasLastWrite);
            if (hasLastWrite && valid < Files.size(file)) {
                torn.put(file, valid);
            }
        }
        return Collections.unmodifiableMap(torn);
    }

    private static String name(Path file) {
        return String.valueOf(file.getFileName());
    }

    private static boolean isWriteAhead(Path file) {
        return WRITE_AHEAD.matcher(name(file)).matches();
    }

    private static boolean hasWriteAheadData(List<Path> files) {
        return files.stream()
                .anyMatch(file -> isWriteAhead(file) && file.toFile().length() > 0);
    }

    /**
     * Returns the length of the valid records.
     *
     * @param hasLastWrite whether no later file continues this one
     */
    private static long verifyFile(Path file, boolean hasLastWrite) throws IOException {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file), BLOCK_BYTES)) {
            long begin = 0;
            long valid = 0;
            boolean isTorn = false;
            for (byte[] block = in.readNBytes(BLOCK_BYTES); block.length > 0; block = in.readNBytes(BLOCK_BYTES)) {
                int end = isTorn ? 0 : endOfRecords(block);
                boolean isDamaged =
                        isTorn ? beginsRecord(block, 0) : end < block.length && !mayBeTorn(block, end, hasLastWrite);
                if (isDamaged) {
                    throw new DamagedFileException(file, begin + end);
                }
                isTorn = isTorn || end < block.length;
                valid += end;
                begin += block.length;
            }
            return valid;
        }
    }

    /** End of the valid records. Padding that is too short for a record and ends a block counts as valid. */
    private static int endOfRecords(byte[] block) {
        int at = 0;
        while (isRecord(block, at)) {
            at += HEADER_BYTES + length(block, at);
        }
        return BLOCK_BYTES - at < HEADER_BYTES ? block.length : at;
    }

    private static boolean isRecord(byte[] block, int at) {
        return block.length - at >= HEADER_BYTES
                && isKnown(block[at + TYPE_AT])
                && at + HEADER_BYTES + length(block, at) <= block.length
                && checksum(block, at) == masked(checksumOfType(block, at, length(block, at)));
    }

    private static boolean isKnown(byte type) {
        return type >= 1 && type <= MAX_TYPE;
    }

    /**
     * Whether the rest may be an unfinished write: a partial record at the end of the file, or a record with missing
     * pages, which read as zeros. An acknowledged write is complete, so no record follows an unfinished one.
     */
    private static boolean mayBeTorn(byte[] block, int at, boolean hasLastWrite) {
        if (block.length - at < HEADER_BYTES) {
            return true;
        }
        boolean isMissing = IntStream.range(at, at + HEADER_BYTES).allMatch(each -> block[each] == 0);
        boolean isCutOff = block.length < BLOCK_BYTES
                && isKnown(block[at + TYPE_AT])
                && at + HEADER_BYTES + length(block, at) > block.length
                && !isWholeWithAnotherLength(block, at);
        return (isMissing || isCutOff || (hasLastWrite && lacksSector(block, at)))
                && !beginsRecord(block, at + HEADER_BYTES);
    }

    /**
     * Whether the record is zero as far as it lies in one sector. A few bytes may be zero in a complete record too, so
     * then it must not be a complete record with a flipped bit.
     */
    private static boolean lacksSector(byte[] block, int at) {
        int end = Math.min(block.length, at + HEADER_BYTES + length(block, at));
        int zeros = 0;
        for (int sector = at - at % SECTOR_BYTES; sector < end; sector += SECTOR_BYTES) {
            int from = Math.max(at, sector);
            int to = Math.min(block.length, sector + SECTOR_BYTES);
            if (IntStream.range(from, to).allMatch(each -> block[each] == 0)) {
                zeros += Math.min(end, to) - from;
            }
        }
        return zeros > 0
                && !isWholeWithAnotherLength(block, at)
                && (zeros > HEADER_BYTES || !isWholeWithAFlippedBit(block, at, end));
    }

    private static boolean isWholeWithAFlippedBit(byte[] block, int at, int end) {
        byte[] changed = block.clone();
        for (int bit = at * Byte.SIZE; bit < end * Byte.SIZE; bit++) {
            int index = bit / Byte.SIZE;
            changed[index] ^= (byte) (1 << (bit % Byte.SIZE));
            if (isRecord(changed, at)) {
                return true;
            }
            changed[index] = block[index];
        }
        return false;
    }

    /** Whether another write, a full record or a first fragment, begins at or after {@code from}. */
    private static boolean beginsRecord(byte[] block, int from) {
        return IntStream.range(from, block.length)
                .anyMatch(at -> isRecord(block, at) && block[at + TYPE_AT] <= FIRST_PART);
    }

    private static boolean isWholeWithAnotherLength(byte[] block, int at) {
        CRC32C crc = checksumOfType(block, at, 0);
        for (int end = at + HEADER_BYTES; end < block.length; end++) {
            if (checksum(block, at) == masked(crc)) {
                return true;
            }
            crc.update(block[end]);
        }
        return checksum(block, at) == masked(crc);
    }

    private static int checksum(byte[] block, int at) {
        return littleEndian(block, at, Integer.BYTES);
    }

    /** Checksum of the type and of {@code payload} bytes. */
    private static CRC32C checksumOfType(byte[] block, int at, int payload) {
        CRC32C crc = new CRC32C();
        crc.update(block, at + TYPE_AT, 1 + payload);
        return crc;
    }

    /** RocksDB masks checksums, because a CRC of data that contains CRCs is weak. */
    private static int masked(CRC32C crc) {
        return Integer.rotateRight((int) crc.getValue(), 15) + 0xa282ead8;
    }

    private static int length(byte[] block, int at) {
        return littleEndian(block, at + LENGTH_AT, Short.BYTES);
    }

    /** Little-endian. */
    private static int littleEndian(byte[] block, int at, int bytes) {
        int number = 0;
        for (int i = bytes - 1; i >= 0; i--) {
            number = number << Byte.SIZE | Byte.toUnsignedInt(block[at + i]);
        }
        return number;
    }
}
