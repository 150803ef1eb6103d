package dev.coordinator.spring;

import static org.assertj.core.api.Assertions.as;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.internal.job.FailingJob;
import dev.coordinator.testing.ManualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.task.SyncTaskExecutor;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** When a scheduled method counts as failing. {@code WorkContractIT} shows the move that follows. */
final class FailingJobsTest {

    private static final Epoch EPOCH = new Epoch(7);
    private static final FailingJob REPORT = new FailingJob("relay", "java.io.IOException");

    private final ManualTime time = new ManualTime();
    private final AtomicReference<List<FailingJob>> reported = new AtomicReference<>(List.of());
    private final FailingJobs jobs = new FailingJobs(reported::set, time);

    @ParameterizedTest
    @CsvSource({"3, 15, true", "2, 3600, false", "30, 1, false", "31, 1, true"})
    void jobNeedsThreeFailedRunsOverThirtySeconds(int runs, int secondsApart, boolean isFailing) {
        fail(runs, secondsApart);

        assertThat(reported).hasValue(isFailing ? List.of(REPORT) : List.of());
    }

    @Test
    void successWithdrawsTheReportAndBeginsTheCountAgain() {
        fail(3, 15);
        jobs.succeeded("another job");
        assertThat(reported).hasValue(List.of(REPORT));

        jobs.succeeded("relay");
        fail(2, 60);

        assertThat(reported).hasValue(List.of());
    }

    @Test
    void reportEndsWithItsTerm() {
        fail(3, 15);
        jobs.keepOnly(EPOCH::equals);
        assertThat(reported).hasValue(List.of(REPORT));

        jobs.keepOnly(epoch -> false);

        assertThat(reported).hasValue(List.of());
    }

    @EnableAsync
    @EnableScheduling
    static class Features {}

    static class Relay {
        private final AtomicInteger calls;

        Relay(AtomicInteger calls) {
            this.calls = calls;
        }

        @Async
        @Scheduled(initialDelayString = "${delay}", fixedDelay = 15_000)
        @PrimaryOnly
        void send() {
            calls.incrementAndGet();
            throw new IllegalStateException("no connection");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void asyncMethodCountsOnlyIfItsSchedulerCallsIt(boolean isTick) {
        AtomicInteger calls = new AtomicInteger();
        ManualApplications.withScheduler(ManualApplications.application(time), time)
                .withPropertyValues(
                        "spring.application.name=billing",
                        "coordinator.enabled=false",
                        "delay=" + (isTick ? 0 : 86_400_000))
                .withBean("taskExecutor", Executor.class, SyncTaskExecutor::new)
                .withUserConfiguration(Features.class)
                .withBean(Relay.class, () -> new Relay(calls))
                .run(context -> {
                    ManualApplications.advanceUntil(time, () -> {
                        time.advance(Duration.ofSeconds(4));
                        if (!isTick) {
                            context.getBean(Relay.class).send();
                        }
                        return calls.get() > (isTick ? 4 : 8);
                    });

                    assertThat(context.getBean(ApplicationMembership.class).failingJobs())
                            .extracting("reported", as(InstanceOfAssertFactories.LIST))
                            .hasSize(isTick ? 1 : 0);
                });
    }

    private void fail(int runs, int secondsApart) {
        for (int run = 0; run < runs; run++) {
            jobs.failed("relay", EPOCH, new IOException("a password"));
            time.advance(Duration.ofSeconds(secondsApart));
        }
    }
}
