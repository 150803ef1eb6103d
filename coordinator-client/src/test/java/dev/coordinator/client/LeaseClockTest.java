package dev.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.client.LeaseClock.ClockDeadline;
import dev.coordinator.client.LeaseClock.LeaseTime;
import dev.coordinator.testing.ForwardingTime;
import dev.coordinator.testing.FullTier;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Clock that measures leases. */
final class LeaseClockTest {

    private static final long SECOND = 1_000_000_000;

    private final ManualTime time = new ManualTime().setUptime(Duration.ofSeconds(5_000));
    private final LeaseClock clock = LeaseClock.of(time);

    private final ManualTime timeWithoutUptime = new ManualTime().withoutUptime();
    private final LeaseClock stepped = LeaseClock.of(timeWithoutUptime);

    @Test
    void wallClockThatJumpsAheadCountsAsSuspension() {
        ClockDeadline end = stepped.read().after(Duration.ofSeconds(100));

        timeWithoutUptime.advance(Duration.ofSeconds(1));
        moveWallClock(98 * SECOND);
        assertThat(stepped.read().isPast(end)).isFalse();

        moveWallClock(SECOND);
        assertThat(stepped.read().isPast(end)).isTrue();
    }

    @Test
    void wallClockSetBackDoesNotLengthenALease() {
        ClockDeadline end = stepped.read().after(Duration.ofSeconds(100));
        moveWallClock(-3600 * SECOND);
        stepped.read();

        timeWithoutUptime.advance(Duration.ofSeconds(10));
        moveWallClock(90 * SECOND);

        assertThat(stepped.read().isPast(end)).isTrue();
    }

    @Test
    void smallJumpsOfTheWallClockAddUp() {
        ClockDeadline end = stepped.read().after(Duration.ofSeconds(1));

        for (int i = 0; i < 1_000; i++) {
            moveWallClock(1_000_000);
            stepped.read();
        }

        assertThat(stepped.read().isPast(end)).isTrue();
    }

    @Test
    void noiseBetweenTheTwoClocksDoesNotAddUp() {
        ClockDeadline end = stepped.read().after(Duration.ofSeconds(1));

        for (int i = 0; i < 10_000; i++) {
            moveWallClock(i % 2 == 0 ? 2_000_000 : -2_000_000);
            stepped.read();
        }

        assertThat(stepped.read().isPast(end)).isFalse();
    }

    /** As in a sandbox whose /proc/uptime follows the wall clock. */
    @Test
    void uptimeSetBackDoesNotLengthenALease() {
        ClockDeadline end = clock.read().after(Duration.ofSeconds(100));

        time.advance(Duration.ofSeconds(99));
        time.setUptime(Duration.ofSeconds(1_499));
        assertThat(clock.read().isPast(end)).isFalse();

        time.advance(Duration.ofSeconds(1));
        assertThat(clock.read().isPast(end)).isTrue();
    }

    @Test
    void suspensionCountsAlsoAfterTheUptimeWasSetBack() {
        ClockDeadline end = clock.read().after(Duration.ofSeconds(100));
        time.setUptime(Duration.ofSeconds(1_401));
        clock.read();

        time.setUptime(Duration.ofSeconds(1_501));

        assertThat(clock.read().isPast(end)).isTrue();
    }

    @Test
    void roundingErrorsOfTheUptimeDoNotAddUp() {
        LeaseTime first = clock.read();

        for (int i = 0; i < 2_000; i++) {
            time.advance(Duration.ofMillis(3));
            clock.read();
        }

        assertThat(clock.read().earliestNanos() - first.earliestNanos()).isEqualTo(6 * SECOND);
    }

    @Test
    void pauseBetweenTheReadingsOfTheTwoClocksIsNoSuspension() {
        AtomicLong pauseSeconds = new AtomicLong();
        LeaseClock paused = LeaseClock.of(new ForwardingTime(time) {
            @Override
            public long uptimeNanos() {
                time.advance(Duration.ofSeconds(pauseSeconds.getAndSet(0)));
                return super.uptimeNanos();
            }
        });
        LeaseTime first = paused.read();

        pauseSeconds.set(3);

        assertThat(paused.read().earliestNanos() - first.earliestNanos()).isEqualTo(3 * SECOND);
    }

    @Test
    @FullTier("reads the machine's clocks")
    void clockOfThisMachineKeepsPaceWithTheMonotonicOne() {
        LeaseClock real = LeaseClock.of(Time.system());
        LeaseTime first = real.read();
        long before = System.nanoTime();
        while (System.nanoTime() - before < 50_000_000) {
            Thread.onSpinWait();
        }

        LeaseTime second = real.read();

        assertThat(second.latestNanos() - first.earliestNanos()).isGreaterThanOrEqualTo(50_000_000);
    }

    @Test
    @FullTier("reads the machine's clocks")
    void interruptedThreadStillReadsTheClock() {
        LeaseClock real = LeaseClock.of(Time.system());
        Thread.currentThread().interrupt();

        LeaseTime first = real.read();
        LeaseTime second = real.read();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(second.earliestNanos()).isGreaterThanOrEqualTo(first.earliestNanos());
    }

    private void moveWallClock(long nanos) {
        timeWithoutUptime.setWallClock(timeWithoutUptime.instant().plusNanos(nanos));
    }
}
