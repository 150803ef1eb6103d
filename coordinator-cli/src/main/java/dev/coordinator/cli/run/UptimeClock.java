package dev.coordinator.cli.run;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/**
 * Clock that coordctl and its watchdogs share: hundredths of a second of {@code /proc/uptime}, which counts
 * suspensions.
 *
 * <p>In some sandboxes the uptime follows the wall clock. If that were set back, a lease would seem to last longer, so
 * this clock never falls behind monotonic time. A watchdog starts with the offset {@link MonotonicUptime#offset}, and
 * corrects its clock in the same way from then on.
 *
 * <p>The client library's clock can't be used, because a shell script must read the same time.
 */
@FunctionalInterface
interface UptimeClock {

    /** Single instance of the process, so that all parts use the same offset. */
    MonotonicUptime SYSTEM = new MonotonicUptime(UptimeClock::read, System::nanoTime);

    long hundredths();

    static UptimeClock system() {
        return SYSTEM;
    }

    private static long read() {
        try {
            return parse(Files.readString(Path.of("/proc/uptime"), StandardCharsets.US_ASCII));
        } catch (IOException e) {
            throw new UncheckedIOException("the uptime can't be read", e);
        }
    }

    /** Parses {@code 1145.83 2189.58} up to the space. */
    static long parse(String text) {
        int blank = text.indexOf(' ');
        return Long.parseLong(text.substring(0, blank).replace(".", ""));
    }

    /** Uptime that follows monotonic time if it is set back. */
    final class MonotonicUptime implements UptimeClock {

        private static final long NANOS = 10_000_000;

        /** Smaller differences result from reading two clocks one after the other. */
        private static final long NOISE = 5;

        private final LongSupplier uptime;
        private final LongSupplier nanoTime;
        private boolean started;
        private long lastUptime;
        private long lastNanos;
        private long offset;

        MonotonicUptime(LongSupplier uptime, LongSupplier nanoTime) {
            this.uptime = uptime;
            this.nanoTime = nanoTime;
        }

        @Override
        public synchronized long hundredths() {
            // Monotonic time is read before the uptime here, and after it below: so a pause between the two readings
            // does not look like a step back.
            long nanos = nanoTime.getAsLong();
            long now = uptime.getAsLong();
            long missing = started ? (nanos - lastNanos) / NANOS - (now - lastUptime) : 0;
            if (missing > NOISE) {
                offset += missing;
            }
            started = true;
            lastUptime = now;
            lastNanos = nanoTime.getAsLong();
            return now + offset;
        }

        /** Offset to {@code /proc/uptime}, in hundredths of a second. */
        synchronized long offset() {
            long unused = hundredths();
            return offset;
        }
    }
}
