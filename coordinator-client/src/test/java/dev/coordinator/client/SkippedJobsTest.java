package dev.coordinator.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.testing.ManualTime;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class SkippedJobsTest {

    private static final Duration LEASE = Duration.ofSeconds(108);

    private final ManualTime time = new ManualTime();
    private final LeaseClock clock = LeaseClock.of(time);
    private final SkippedJobs jobs = new SkippedJobs();

    @Test
    void jobIsNamedOnceUnlessAPrimaryHasRenewedItsLeaseSince() {
        jobs.add("java.lang.Integer");
        respondAndPass(true, Duration.ofMinutes(10));
        jobs.add("java.lang.String");
        respondAndPass(true, Duration.ofMinutes(2));
        respondAndPass(true, Duration.ZERO);

        assertThat(jobs.takePossiblyLost(LEASE)).containsExactly("java.lang.String");
        assertThat(jobs.takePossiblyLost(LEASE)).isEmpty();
    }

    @Test
    void jobIsNamedHoweverLongThePoolHasHadNoPrimary() {
        respondAndPass(true, Duration.ofMinutes(1));
        jobs.add("java.lang.String");
        respondAndPass(false, Duration.ofHours(3));
        respondAndPass(false, Duration.ZERO);

        assertThat(jobs.takePossiblyLost(LEASE)).containsExactly("java.lang.String");
    }

    private void respondAndPass(boolean namesOtherPrimary, Duration pause) {
        jobs.responseReceived(clock.read(), namesOtherPrimary);
        time.advance(pause);
    }
}
