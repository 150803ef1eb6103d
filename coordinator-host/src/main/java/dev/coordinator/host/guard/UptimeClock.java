package dev.coordinator.host.guard;

import dev.coordinator.time.Time;

/**
 * Clock that coordctl and its guards share: hundredths of a second of {@code /proc/uptime}, which counts
 * suspensions. An incarnation has one instance, so that all its parts use the same offset.
 *
 * <p>In some sandboxes the uptime follows the wall clock. If that were set back, a lease would seem to last longer, so
 * this clock never falls behind monotonic time. A guard receives its deadlines without that {@link #offset}.
 *
 * <p>The client library's clock can't be used, because a guard must read the same time.
 */
public final class UptimeClock {

    private static final long NANOS_PER_HUNDREDTH = 10_000_000;

    /** Smaller differences result from reading two clocks one after the other. */
    private static final long NOISE = 5;

    private final Time time;
    private boolean started;
    private long lastUptime;
    private long lastNanos;
    private long offset;

    public UptimeClock(Time time) {
        this.time = time;
    }

    /**
     * Reads the clock.
     *
     * @throws java.io.UncheckedIOException if the uptime can't be read
     */
    public synchronized long hundredths() {
        // Monotonic time is read before the uptime here, and after it below: so a pause between the two readings
        // does not look like a step back.
        long nanos = time.nanoTime();
        long now = time.uptimeNanos() / NANOS_PER_HUNDREDTH;
        long missing = started ? (nanos - lastNanos) / NANOS_PER_HUNDREDTH - (now - lastUptime) : 0;
        if (missing > NOISE) {
            offset += missing;
        }
        started = true;
        lastUptime = now;
        lastNanos = time.nanoTime();
        return now + offset;
    }

    /** Offset to {@code /proc/uptime}, in hundredths of a second. */
    synchronized long offset() {
        var _ = hundredths();
        return offset;
    }
}
