package dev.coordinator.client;

import dev.coordinator.client.LeaseClock.LeaseTime;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.function.LongSupplier;

/**
 * Monotonic clock that also counts suspensions: it adds every forward jump of a second clock to monotonic time.
 * Backward jumps don't count, so this clock never goes back and never falls behind monotonic time.
 *
 * <p>The second clock continues while the machine is suspended: the uptime, or the wall clock if there is no uptime. If
 * the wall clock is set forward, that looks like a suspension, and only ends leases early.
 *
 * <p>Jumps below the tolerance are noise, because two clocks can't be read at the same instant. They aren't lost: the
 * reference stays until they add up to the tolerance. Each reading includes the tolerance as its error.
 */
final class SuspendAwareClock implements LeaseClock {

    /** Tolerance for an exact second clock. */
    static final long TOLERANCE_NANOS = 10_000_000;

    /** Tolerance for the uptime, which is truncated to hundredths of a second. */
    static final long UPTIME_TOLERANCE_NANOS = TOLERANCE_NANOS + UptimeFile.RESOLUTION_NANOS;

    private static final long MAX_READ_NANOS = 1_000_000;
    private static final int MAX_TRIES = 3;

    private final LongSupplier monotonic;
    private final LongSupplier suspendAware;
    private final long tolerance;
    private final long zero;
    private long reference;
    private long suspendedNanos;

    /** @param unsuspended clock in nanoseconds that continues while the machine is suspended, and that may be set */
    SuspendAwareClock(LongSupplier monotonic, LongSupplier unsuspended, long toleranceNanos) {
        this.monotonic = monotonic;
        this.suspendAware = unsuspended;
        this.tolerance = toleranceNanos;
        this.zero = monotonic.getAsLong();
        this.reference = observe().low;
    }

    static SuspendAwareClock byWallClock(LongSupplier monotonic) {
        return new SuspendAwareClock(monotonic, SuspendAwareClock::wallNanos, TOLERANCE_NANOS);
    }

    @Override
    public synchronized LeaseTime read() {
        Observation seen = observe();
        if (seen.high - reference >= tolerance) {
            suspendedNanos += seen.high - reference;
            reference = seen.low;
        } else {
            reference = Math.min(reference, seen.low);
        }
        long nanos = seen.monotonic - zero + suspendedNanos;
        return new LeaseTime(nanos, nanos + tolerance);
    }

    /** Reads both clocks. Tries again if the thread was paused between the two, because that would look like a jump. */
    private Observation observe() {
        for (int i = 1; ; i++) {
            long before = monotonic.getAsLong();
            long now = suspendAware.getAsLong();
            long after = monotonic.getAsLong();
            if (after - before <= MAX_READ_NANOS || i == MAX_TRIES) {
                return new Observation(after, now - after, now - before);
            }
        }
    }

    private static long wallNanos() {
        Instant now = Instant.now();
        return now.getEpochSecond() * 1_000_000_000 + now.getNano();
    }

    /** Bounds of the difference between the second clock and the monotonic one. */
    private record Observation(long monotonic, long low, long high) {}

    /**
     * Reader of {@code /proc/uptime}, which shows Linux's CLOCK_BOOTTIME. Java has no call for that clock. Returns
     * nanoseconds.
     *
     * <p>The file shows seconds with two decimals, truncated, so the true time is up to 10 ms later. Reading takes about a
     * microsecond. The file stays open, so that the clock works when the process runs out of file descriptors. It isn't
     * read through a channel, because interrupting the reading thread would close the channel, and it is interrupted
     * threads that ask whether they are still primary.
     */
    static final class UptimeFile implements LongSupplier {

        static final long RESOLUTION_NANOS = 10_000_000;

        private final RandomAccessFile file;
        private final byte[] buffer = new byte[64];

        private UptimeFile(RandomAccessFile file) {
            this.file = file;
        }

        static UptimeFile open(Path uptime) throws IOException {
            RandomAccessFile file = new RandomAccessFile(uptime.toFile(), "r");
            try {
                UptimeFile clock = new UptimeFile(file);
                clock.hundredths();
                return clock;
            } catch (IOException e) {
                file.close();
                throw e;
            }
        }

        /** @throws UncheckedIOException if the file can't be read */
        @Override
        public long getAsLong() {
            try {
                return hundredths() * RESOLUTION_NANOS;
            } catch (IOException e) {
                throw new UncheckedIOException("the lease clock can't be read", e);
            }
        }

        private synchronized long hundredths() throws IOException {
            file.seek(0);
            return parse(buffer, file.read(buffer));
        }

        /** Parses the first number of {@code 1145.83 2189.58}. */
        static long parse(byte[] text, int length) throws IOException {
            long value = 0;
            int point = -1;
            for (int i = 0; i < length; i++) {
                byte c = text[i];
                if (c >= '0' && c <= '9') {
                    value = value * 10 + (c - '0');
                } else if (c == '.' && point < 0 && i > 0) {
                    point = i;
                } else if (c == ' ' && point >= 0 && i == point + 3) {
                    return value;
                } else {
                    break;
                }
            }
            throw new IOException("this is not the format of /proc/uptime");
        }
    }
}
