package dev.coordinator.server.replication;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/** Checksum of the applied log, with its recent values by log index. Safe for use by any thread. */
public final class LogChecksumHistory {

    /** More entries than a node applies while a message from another node is in transit. */
    private static final int HISTORY_SIZE = 1 << 12;

    private final long[] indexes = new long[HISTORY_SIZE];
    private final long[] sums = new long[HISTORY_SIZE];
    private final CRC32C crc32c = new CRC32C();
    private final CRC32 crc32 = new CRC32();
    private long origin;

    /** Number of values so far; the newest is at {@code count - 1}. */
    private long count = 1;

    private long version;

    /** Starts with the checksum of a snapshot. */
    public synchronized void reset(LogChecksum snapshot) {
        origin = snapshot.origin();
        version++;
        count = 0;
        add(snapshot.index(), snapshot.sum());
    }

    /** Adds the next entry. Entries that only the Raft library uses are left out. */
    public synchronized void addEntry(long index, byte[] entry) {
        add(index, sums[slot(count - 1)] + hash(index, entry));
    }

    private void add(long index, long sum) {
        indexes[slot(count)] = index;
        sums[slot(count)] = sum;
        count++;
    }

    private static int slot(long number) {
        return (int) (number % HISTORY_SIZE);
    }

    /** Changes when earlier values can no longer be compared with later ones. */
    public synchronized long version() {
        return version;
    }

    /** Checksum up to the last applied entry. */
    public synchronized LogChecksum latest() {
        return new LogChecksum(origin, indexes[slot(count - 1)], sums[slot(count - 1)]);
    }

    /**
     * Difference between another node's checksum and this node's at the same index; 0 if both have applied the same
     * entries.
     *
     * @return empty if they have no common origin, or if the index is not applied here yet or is too old
     */
    public synchronized OptionalLong difference(LogChecksum other) {
        return other.origin() == origin ? distance(other) : OptionalLong.empty();
    }

    /**
     * Whether these checksums, all with one origin, belong to the same log. Also false while one of them cannot be
     * compared here.
     */
    public synchronized boolean isSameLog(List<LogChecksum> others) {
        List<OptionalLong> distances =
                others.stream().map(this::distance).distinct().toList();
        return distances.size() == 1 && distances.getFirst().isPresent();
    }

    /**
     * Adopts another node's checksum with its origin, as if this node had applied the same entries up to there.
     *
     * @return false if that index is not applied here yet or is too old
     */
    public synchronized boolean adopt(LogChecksum other) {
        OptionalLong distance = distance(other);
        distance.ifPresent(offset -> {
            origin = other.origin();
            version++;
            for (int i = 0; i < HISTORY_SIZE; i++) {
                sums[i] += offset;
            }
        });
        return distance.isPresent();
    }

    private OptionalLong distance(LogChecksum other) {
        if (other.index() > indexes[slot(count - 1)]) {
            return OptionalLong.empty();
        }
        for (long i = count - 1; i >= Math.max(0, count - HISTORY_SIZE); i--) {
            if (indexes[slot(i)] <= other.index()) {
                return OptionalLong.of(other.sum() - sums[slot(i)]);
            }
        }
        return OptionalLong.empty();
    }

    /** 64 bits: two 32-bit checksums with different polynomials, mixed with the index so that the order matters. */
    private long hash(long index, byte[] entry) {
        crc32c.reset();
        crc32c.update(entry);
        crc32.reset();
        crc32.update(entry);
        return mix(mix(index) ^ (crc32c.getValue() << Integer.SIZE | crc32.getValue()));
    }

    /** SplitMix64, so that sums of regular numbers are not regular. */
    private static long mix(long number) {
        long mixed = number + 0x9E3779B97F4A7C15L;
        mixed = (mixed ^ mixed >>> 30) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ mixed >>> 27) * 0x94D049BB133111EBL;
        return mixed ^ mixed >>> 31;
    }

    /**
     * Checksum of all log entries that a node has applied after {@code origin} and up to {@code index}.
     *
     * <p>The checksum is a sum. So nodes that apply the same entries keep the same difference, which is 0 if they agree
     * since the origin.
     *
     * @param origin 0, unless the node started from a snapshot that came without a checksum
     */
    public record LogChecksum(long origin, long index, long sum) {

        private static final Pattern TEXT = Pattern.compile("(\\d{1,18}):(\\d{1,18}):([0-9a-f]{16})");

        /** Parses the text form; empty if {@code text} is not a checksum. */
        public static Optional<LogChecksum> parse(String text) {
            Matcher parts = TEXT.matcher(text);
            return parts.matches()
                    ? Optional.of(new LogChecksum(
                            Long.parseLong(parts.group(1)),
                            Long.parseLong(parts.group(2)),
                            Long.parseUnsignedLong(parts.group(3), 16)))
                    : Optional.empty();
        }

        /** Text form for {@link #parse}, without spaces. */
        @Override
        public String toString() {
            return String.format("%d:%d:%016x", origin, index, sum);
        }
    }
}
