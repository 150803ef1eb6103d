package dev.coordinator.host.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.testing.ForwardingTime;
import dev.coordinator.testing.ManualTime;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class UptimeClockTest {

    private final ManualTime time = new ManualTime().setUptime(Duration.ofSeconds(5_000));
    private final UptimeClock clock = new UptimeClock(time);

    @Test
    void uptimeIncludesSuspension() {
        assertThat(clock.hundredths()).isEqualTo(500_000);
        passes(100);
        time.suspend(Duration.ofMinutes(10));

        assertThat(clock.hundredths()).isEqualTo(560_100);
        assertThat(clock.offset()).isZero();
    }

    @Test
    void uptimeNeverGoesBack() {
        assertThat(clock.hundredths()).isEqualTo(500_000);
        passes(1_000);
        time.setUptime(Duration.ofSeconds(1_410));
        assertThat(clock.hundredths()).isEqualTo(501_000);
        passes(100);

        assertThat(clock.hundredths()).isEqualTo(501_100);
        assertThat(clock.offset()).isEqualTo(360_000);
    }

    @Test
    void clockNoiseIsIgnored() {
        assertThat(clock.hundredths()).isEqualTo(500_000);
        passes(3);
        time.setUptime(Duration.ofSeconds(5_000));

        assertThat(clock.hundredths()).isEqualTo(500_000);
        assertThat(clock.offset()).isZero();
    }

    @Test
    void aPauseBetweenTwoReadingsIsNoStepBack() {
        AtomicLong pause = new AtomicLong(1_000);
        UptimeClock paused = new UptimeClock(new ForwardingTime(time) {
            @Override
            public long uptimeNanos() {
                passes(pause.getAndSet(0));
                return super.uptimeNanos();
            }
        });

        assertThat(paused.hundredths()).isEqualTo(501_000);
        assertThat(paused.hundredths()).isEqualTo(501_000);
        assertThat(paused.offset()).isZero();
    }

    private void passes(long hundredths) {
        time.advance(Duration.ofMillis(hundredths * 10));
    }
}
