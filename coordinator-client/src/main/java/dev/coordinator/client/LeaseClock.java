package dev.coordinator.client;

import dev.coordinator.time.Time;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;

/**
 * Clock for leases: never goes back, and continues while the machine is suspended. Its zero is arbitrary: readings are
 * only compared with each other. Thread-safe.
 *
 * <p>It adds every forward jump of a second clock to monotonic time. The second clock continues while the machine is
 * suspended: the uptime, or the wall clock if there is no uptime. If the wall clock is set forward, that looks like a
 * suspension, and only ends leases early. Backward jumps don't count. The uptime alone isn't enough: in some sandboxes
 * it follows the wall clock, which would prolong a lease when it is set back.
 *
 * <p>Jumps below the tolerance are noise, because two clocks can't be read at the same instant. They aren't lost: the
 * reference stays until they add up to the tolerance. Each reading includes the tolerance as its error.
 */
final class LeaseClock {

    /** Tolerance for an exact second clock. */
    private static final long TOLERANCE_NANOS = 10_000_000;

    private static final long MAX_READ_NANOS = 1_000_000;
    private static final int MAX_TRIES = 3;

    private final Time time;
    private final SecondClock secondClock;
    private final long zero;
    private long reference;
    private long suspendedNanos;

    private LeaseClock(Time time, SecondClock secondClock) {
        this.time = time;
        this.secondClock = secondClock;
        this.zero = time.nanoTime();
        this.reference = secondClock == SecondClock.NONE ? 0 : observe().low;
    }

    /** Returns the best clock that this time offers. */
    static LeaseClock of(Time time) {
        if (time.hasUptime()) {
            return new LeaseClock(time, SecondClock.UPTIME);
        }
        System.getLogger(LeaseClock.class.getName())
                .log(Level.DEBUG, "/proc/uptime is not readable, suspensions are detected by the wall clock instead");
        return new LeaseClock(time, SecondClock.WALL_CLOCK);
    }

    /** Returns a clock without an error, for a simulation whose monotonic clock never stops. */
    static LeaseClock exact(Time time) {
        return new LeaseClock(time, SecondClock.NONE);
    }

    /**
     * Reads the clock.
     *
     * @throws java.io.UncheckedIOException if the clock can't be read; the caller must then assume that it holds no
     *     lease
     */
    synchronized LeaseTime read() {
        if (secondClock == SecondClock.NONE) {
            long nanos = time.nanoTime();
            return new LeaseTime(nanos, nanos);
        }
        Observation seen = observe();
        if (seen.high - reference >= secondClock.toleranceNanos) {
            suspendedNanos += seen.high - reference;
            reference = seen.low;
        } else {
            reference = Math.min(reference, seen.low);
        }
        long nanos = seen.monotonic - zero + suspendedNanos;
        return new LeaseTime(nanos, nanos + secondClock.toleranceNanos);
    }

    /** Reads both clocks. Tries again if the thread was paused between the two, because that would look like a jump. */
    private Observation observe() {
        for (int i = 1; ; i++) {
            long before = time.nanoTime();
            long now = secondClock == SecondClock.UPTIME ? time.uptimeNanos() : wallNanos();
            long after = time.nanoTime();
            if (after - before <= MAX_READ_NANOS || i == MAX_TRIES) {
                return new Observation(after, now - after, now - before);
            }
        }
    }

    private long wallNanos() {
        Instant now = time.instant();
        return now.getEpochSecond() * 1_000_000_000 + now.getNano();
    }

    /** Clock that shows suspensions. */
    private enum SecondClock {
        UPTIME(TOLERANCE_NANOS + Time.UPTIME_RESOLUTION_NANOS),
        WALL_CLOCK(TOLERANCE_NANOS),
        NONE(0);

        private final long toleranceNanos;

        SecondClock(long toleranceNanos) {
            this.toleranceNanos = toleranceNanos;
        }
    }

    /** Bounds of the difference between the second clock and the monotonic one. */
    private record Observation(long monotonic, long low, long high) {}

    /**
     * Reading of the {@link LeaseClock} with its error bounds: the true time lies between them.
     *
     * <p>Durations count from the earliest bound, and deadlines are compared with the latest. So an imprecise clock can
     * only make a lease shorter.
     */
    record LeaseTime(long earliestNanos, long latestNanos) {

        LeaseTime {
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
