package dev.coordinator.host.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.testing.SearchDepth;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("search")
class RestartPolicyTest {

    private static final Duration BRIEF = Duration.ofSeconds(1);

    @Test
    void neverMeansNoRestart() {
        assertThat(restarts(RestartPolicy.Mode.NEVER, 5).nextDelay(1, BRIEF)).isEmpty();
    }

    @Test
    void onFailureRestartsAfterAnyStatusButZero() {
        RestartPolicy restartPolicy = restarts(RestartPolicy.Mode.ON_FAILURE, 5);

        assertThat(restartPolicy.nextDelay(0, BRIEF)).isEmpty();
        assertThat(restartPolicy.nextDelay(1, BRIEF)).isPresent();
        assertThat(restartPolicy.nextDelay(137, BRIEF)).isPresent();
        assertThat(restarts(RestartPolicy.Mode.ALWAYS, 5).nextDelay(0, BRIEF)).isPresent();
    }

    @Test
    void delaysDoubleUpToAMaximumWithJitter() {
        Set<Duration> firsts = new HashSet<>();
        for (long seed = 0; seed < SearchDepth.times(100); seed++) {
            Random random = new Random(seed * 0x9E3779B97F4A7C15L);
            RestartPolicy restartPolicy =
                    new RestartPolicy(RestartPolicy.Mode.ALWAYS, BRIEF, Duration.ofSeconds(30), 50, random);
            for (long ceiling : new long[] {1_000, 2_000, 4_000, 8_000, 16_000, 30_000, 30_000}) {
                Duration delay = restartPolicy.nextDelay(1, BRIEF).orElseThrow();
                assertThat(delay.toMillis()).isBetween(ceiling / 2, ceiling);
                if (ceiling == 1_000) {
                    firsts.add(delay);
                }
            }
        }
        assertThat(firsts).hasSizeGreaterThan(50);
    }

    @Test
    void consecutiveRestartsAreLimited() {
        RestartPolicy restartPolicy = restarts(RestartPolicy.Mode.ALWAYS, 2);

        assertThat(restartPolicy.nextDelay(1, BRIEF)).isPresent();
        assertThat(restartPolicy.nextDelay(1, BRIEF)).isPresent();
        assertThat(restartPolicy.nextDelay(1, BRIEF)).isEmpty();
    }

    @Test
    void aStableProcessResetsTheCount() {
        RestartPolicy restartPolicy = restarts(RestartPolicy.Mode.ALWAYS, 1);

        assertThat(restartPolicy.nextDelay(1, BRIEF)).isPresent();
        Optional<Duration> afterStableProcess = restartPolicy.nextDelay(1, RestartPolicy.STABLE_UPTIME);

        assertThat(afterStableProcess.orElseThrow()).isLessThanOrEqualTo(Duration.ofSeconds(1));
        assertThat(restartPolicy.nextDelay(1, RestartPolicy.STABLE_UPTIME.minusMillis(1)))
                .isEmpty();
    }

    private static RestartPolicy restarts(RestartPolicy.Mode mode, int limit) {
        return new RestartPolicy(mode, Duration.ofSeconds(1), Duration.ofSeconds(30), limit, new Random(1));
    }
}
