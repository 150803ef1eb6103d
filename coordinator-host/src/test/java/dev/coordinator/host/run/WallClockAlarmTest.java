package dev.coordinator.host.run;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.testing.FullTier;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

@FullTier("the kernel's wall clock ends the wait")
final class WallClockAlarmTest {

    @Test
    void anEarlierTimeReplacesALaterOneAndItCanRingAgain() throws InterruptedException {
        Semaphore rings = new Semaphore(0);
        try (WallClockAlarm alarm = new WallClockAlarm(rings::release, Time.system())) {
            for (int round = 0; round < 2; round++) {
                alarm.ringIn(Duration.ofDays(1));
                alarm.ringIn(Duration.ofMillis(50));

                assertThat(rings.tryAcquire(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                        .isTrue();
            }
        }
    }

    @Test
    void aLaterTimeReplacesAnEarlierOne() throws InterruptedException {
        Semaphore rings = new Semaphore(0);
        try (WallClockAlarm alarm = new WallClockAlarm(rings::release, Time.system())) {
            alarm.ringIn(Duration.ofMillis(50));
            alarm.ringIn(Duration.ofMillis(200));

            assertThat(rings.tryAcquire(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        }
    }
}
