package dev.coordinator.client;

import dev.coordinator.client.SuspendAwareClock.UptimeFile;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Clock for leases: never goes back, and continues while the machine is suspended.
 *
 * <p>Its zero is arbitrary: readings are only compared with each other. Thread-safe.
 */
@FunctionalInterface
interface LeaseClock {

    /**
     * Reads the clock.
     *
     * @throws java.io.UncheckedIOException if the clock can't be read; the caller must then assume that it holds no
     *     lease
     */
    LeaseTime read();

    /** Returns the best clock of this machine. */
    static LeaseClock ofThisMachine() {
        return of(Path.of("/proc/uptime"), System::nanoTime);
    }

    /**
     * Returns a monotonic clock that adds the suspensions that {@code uptime} shows. The file alone isn't enough: in
     * some sandboxes {@code /proc/uptime} follows the wall clock, which would prolong a lease when it is set back.
     */
    static LeaseClock of(Path uptime, LongSupplier monotonic) {
        try {
            return new SuspendAwareClock(monotonic, UptimeFile.open(uptime), SuspendAwareClock.UPTIME_TOLERANCE_NANOS);
        } catch (IOException e) {
            Logger log = System.getLogger(LeaseClock.class.getName());
            log.log(
                    Level.DEBUG,
                    "{0} is not readable, suspensions are detected by the wall clock instead: {1}",
                    uptime,
                    e.toString());
            return SuspendAwareClock.byWallClock(monotonic);
        }
    }

    /**
     * Reading of the {@link LeaseClock} with its error bounds: the true time lies between them.
     *
     * <p>Durations count from the earliest bound, and deadlines are compared with the latest. So an imprecise clock can
     * only make a lease shorter.
     */
    record LeaseTime(long earliestNanos, long latestNanos) {

        public LeaseTime {
            if (latestNanos < earliestNanos) {
                throw new IllegalArgumentException("a reading that ends before it begins");
            }
        }

        ClockDeadline after(Duration duration) {
            long nanos = earliestNanos + duration.toNanos();
            return nanos < earliestNanos ? ClockDeadline.NEVER : new ClockDeadline(nanos);
        }

        boolean isPast(ClockDeadline clockDeadline) {
            return latestNanos >= clockDeadline.nanos();
        }

        /** Returns the time that is certainly left, at least zero. */
        Duration remainingUntil(ClockDeadline clockDeadline) {
            return Duration.ofNanos(Math.max(0, clockDeadline.nanos() - latestNanos));
        }
    }

    /** Point in time of the {@link LeaseClock}. It is exclusive: a lease has ended at its deadline. */
    record ClockDeadline(long nanos) {

        static final ClockDeadline NEVER = new ClockDeadline(Long.MAX_VALUE);

        ClockDeadline orEarlier(ClockDeadline other) {
            return nanos <= other.nanos ? this : other;
        }

        ClockDeadline orLater(ClockDeadline other) {
            return nanos >= other.nanos ? this : other;
        }
    }
}
