package dev.coordinator.cli.daemon.liveness;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.cli.daemon.liveness.LivenessCheck.LivenessTiming;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Registration;
import dev.coordinator.testing.ManualTime;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** When the liveness check gives up. It probes every 10 s, has a start period of 45 s, and allows 3 failures. */
class LivenessCheckTest {

    private static final Duration INTERVAL = Duration.ofSeconds(10);

    private final ManualTime time = new ManualTime();
    private final AtomicInteger attempts = new AtomicInteger();
    private final CompletableFuture<String> hang = new CompletableFuture<>();

    @Test
    void failuresInTheStartPeriodDoNotCount() {
        assertHangsAtTheLastOf("-------");
    }

    @Test
    void theFirstSuccessEndsTheStartPeriod() {
        assertHangsAtTheLastOf("+---");
    }

    @Test
    void aProbeThatCannotBeMadeDoesNotCount() {
        assertHangsAtTheLastOf("+?????--?-");
    }

    @Test
    void onlyFailuresInARowCount() {
        assertHangsAtTheLastOf("+--+--+---");
    }

    @Test
    void aClosedCheckProbesNoMore() {
        Registration check = watch("-");
        time.awaitTimer(INTERVAL);

        check.close();

        await().until(() -> time.timers().isEmpty());
        assertThat(attempts).hasValue(0);
        assertThat(hang).isNotDone();
    }

    private void assertHangsAtTheLastOf(String results) {
        Registration check = watch(results);
        try (check) {
            for (int i = 0; i < results.length(); i++) {
                time.awaitTimer(INTERVAL);
                assertThat(hang).isNotDone();
                time.advance(INTERVAL);
            }
            assertThat(hang)
                    .succeedsWithin(PATIENCE)
                    .isEqualTo("the liveness check has failed 3 times in a row: the command exited with 1");
            assertThat(attempts).hasValue(results.length());
        }
    }

    /** @param results a + for each success, a - for each failure, and a ? for each probe without a verdict */
    private Registration watch(String results) {
        Probe probe = timeout -> switch (results.charAt(attempts.getAndIncrement())) {
            case '+' -> Optional.empty();
            case '-' -> Optional.of("exited with 1");
            default -> throw new NoVerdictException("can't be run");
        };
        LivenessTiming timing = new LivenessTiming(Duration.ofSeconds(45), INTERVAL, Duration.ofSeconds(5), 3);
        return new LivenessCheck("the command", epoch -> probe, timing, line -> {}, time)
                .watch(new Epoch(7), hang::complete);
    }
}
