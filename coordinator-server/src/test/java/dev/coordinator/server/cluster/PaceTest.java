package dev.coordinator.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.testing.ManualTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Periodic checks run ten times a second after an event, and rarely otherwise. */
final class PaceTest {

    private final ManualTime time = new ManualTime();
    private final ScheduledExecutorService executor = time.newScheduler(Executors.defaultThreadFactory());
    private final Pace pace = new Pace(time);
    private final AtomicInteger runs = new AtomicInteger();
    private final Pace.Check check = pace.every(executor, Duration.ofSeconds(1), runs::incrementAndGet);

    @AfterEach
    void stop() {
        executor.shutdownNow();
    }

    @Test
    void nodeStartsAlertAndThenRests() {
        assertThat(runsInTenths(50)).isEqualTo(50);
        assertThat(pace.isResting()).isTrue();
        assertThat(runsInTenths(100)).isEqualTo(10);
    }

    @Test
    void eventEndsTheRestWithinATenthOfASecond() {
        runsInTenths(52);

        pace.alert();

        assertThat(runsInTenths(1)).isEqualTo(1);
        assertThat(runsInTenths(49)).isEqualTo(49);
        assertThat(runsInTenths(7)).isZero();
    }

    /** Otherwise a disk that hangs would be noticed later than by a node that commits and checks ten times a second. */
    @Test
    void restingCheckFollowsTheCommitOfRoutineRenewalsByATenthOfASecond() {
        time.setWallClock(time.instant().plusMillis(300));
        List<Long> millisOfTheSecond = new CopyOnWriteArrayList<>();
        runsInTenths(60);
        pace.every(executor, Duration.ofMillis(500), () -> millisOfTheSecond.add(time.millis() % 1_000));

        runsInTenths(20);

        assertThat(millisOfTheSecond).containsExactly(600L, 100L, 600L, 100L);
    }

    @Test
    void shortAlertDoesNotEndALongOne() {
        pace.alertFor(Duration.ofMillis(50));

        assertThat(runsInTenths(50)).isEqualTo(50);
    }

    @Test
    void checkContinuesAfterItHasThrown() {
        check.cancel();
        pace.every(executor, Duration.ofSeconds(1), () -> {
            runs.incrementAndGet();
            throw new IllegalStateException("planted");
        });

        assertThat(runsInTenths(3)).isEqualTo(3);
    }

    @Test
    void eventRevivesNoCheckThatHasEnded() {
        runsInTenths(52);
        check.cancel();
        pace.alert();
        assertThat(runsInTenths(20)).isZero();

        executor.shutdown();
        pace.every(executor, Duration.ofSeconds(1), runs::incrementAndGet);
        pace.alert();
        assertThat(time.timers()).isEmpty();
    }

    private int runsInTenths(int tenths) {
        runs.set(0);
        for (int tenth = 0; tenth < tenths; tenth++) {
            time.advance(Pace.ALERT_PERIOD);
            time.awaitSchedulers();
        }
        return runs.get();
    }
}
