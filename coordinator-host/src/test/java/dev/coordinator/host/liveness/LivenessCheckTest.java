package dev.coordinator.host.liveness;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.Registration;
import dev.coordinator.host.liveness.LivenessCheck.LivenessTiming;
import dev.coordinator.testing.ManualTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When the liveness check gives up. It probes every 10 s, has a start period of 45 s, and allows 3 failures. */
class LivenessCheckTest {

    private static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final ManualTime time = new ManualTime();
    private final AtomicInteger attempts = new AtomicInteger();
    private final List<Integer> passedAt = new CopyOnWriteArrayList<>();
    private final List<Optional<String>> defects = new CopyOnWriteArrayList<>();
    private final CompletableFuture<String> hang = new CompletableFuture<>();

    @Test
    void failuresInTheStartPeriodDoNotCount() {
        assertHangsAtTheLastOf("-------");
        assertThat(passedAt).isEmpty();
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
    void onlyTheFirstPassIsReported() {
        assertHangsAtTheLastOf("--+-+---");
        assertThat(passedAt).containsExactly(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"?", "!"})
    void aCheckThatCannotRunHasNotPassed(String noVerdict) {
        assertHangsAtTheLastOf(noVerdict + "+" + noVerdict + "---");
        assertThat(passedAt).containsExactly(2);
        assertThat(defects).map(Optional::isPresent).containsExactly(true, false);
    }

    @Test
    void aLongIntervalHasFurtherProbesThatOnlyLookForTheFirstPass() {
        Registration check = watch("--+-", new LivenessTiming(Duration.ZERO, Duration.ofHours(1), TIMEOUT, 1));
        try (check) {
            for (int i = 0; i < 3; i++) {
                time.awaitTimer(INTERVAL);
                time.advance(INTERVAL);
            }
            Duration rest = Duration.ofHours(1).minusSeconds(30);
            time.awaitTimer(rest);
            assertThat(passedAt).containsExactly(3);

            time.advance(rest);

            assertThat(hang).succeedsWithin(PATIENCE);
        }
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

    private Registration watch(String results) {
        return watch(results, new LivenessTiming(Duration.ofSeconds(45), INTERVAL, TIMEOUT, 3));
    }

    /** @param results a + for each success, a - for each failure, a ? for each probe without a verdict, and a ! for an exception */
    private Registration watch(String results, LivenessTiming timing) {
        Probe probe = timeout -> switch (results.charAt(attempts.getAndIncrement())) {
            case '+' -> Optional.empty();
            case '-' -> Optional.of("exited with 1");
            case '!' -> throw new IllegalStateException();
            default -> throw new NoVerdictException("can't be run");
        };
        LivenessCheck check = new LivenessCheck("the command", epoch -> probe, timing, line -> {}, time);
        check.onDefect(defects::add);
        return check.watch(new Epoch(7), () -> passedAt.add(attempts.get()), hang::complete);
    }
}
