package dev.coordinator.spring;

import static dev.coordinator.spring.ManualApplications.advanceUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Membership;
import dev.coordinator.client.StandbyReason;
import dev.coordinator.client.internal.ClientTime;
import dev.coordinator.testing.ManualTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Lazy;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;

/** Attributes of {@link PrimaryOnly}: a pool of its own, and a maximum duration. */
@Timeout(180)
final class JobSettingsTest {

    private final ManualTime time = new ManualTime();
    private final ApplicationContextRunner application = ManualApplications.application(time)
            .withPropertyValues("spring.application.name=billing")
            .withUserConfiguration(Reports.class);
    private final ApplicationContextRunner local = application.withPropertyValues("coordinator.enabled=false");

    @ParameterizedTest
    @CsvSource({
        "pool=a b, pool must be",
        "pool=/a, pool must be",
        "job.limit=10, maxDuration must be",
        "job.limit=0s, maxDuration must be",
        "job.limit=366d, maxDuration must be",
        "job.limit=soon, maxDuration must be"
    })
    void invalidAttributeIsRejectedAlsoInALazyBean(String property, String problem) {
        local.withPropertyValues(property)
                .run(context -> assertThat(context.getStartupFailure())
                        .hasStackTraceContaining("@PrimaryOnly can't be used on")
                        .hasStackTraceContaining(problem));
    }

    @Test
    void poolOfAMethodIsIndependentOfTheApplicationsPool() {
        local.run(context -> {
            context.getBean(JobPools.class).application().onStandby(StandbyReason.STEP_DOWN);
            Reports reports = context.getBean(Reports.class);
            assertThat(reports.epoch()).isEqualTo(new Epoch(1));
            assertThatThrownBy(() -> reports.within(reports::hang)).isInstanceOf(NotPrimaryException.class);
        });
    }

    @Test
    void callWithAnEpochReachesItsPoolAndUnelectableReachesAll() {
        application
                .withBean(
                        Coordinator.class,
                        () -> ClientTime.standaloneBuilder(time).connect())
                .run(context -> {
                    Membership membership = context.getBean(Membership.class);
                    Reports reports = context.getBean(Reports.class);
                    Membership pool = context.getBean(JobPools.class)
                            .get(Optional.of("reports"))
                            .joined()
                            .orElseThrow();
                    Epoch epoch = reports.epoch();
                    reports.within(() -> membership.writeCheckpoints(epoch, Map.of("page", "1")));
                    assertThat(pool.checkpoints(epoch).get("page")).contains("1");

                    membership.unelectable("no database");
                    advanceUntil(time, () -> !pool.isPrimary() && !membership.isPrimary());
                    ManualApplications.close(context, time);
                });
    }

    @Test
    void methodCanNameTheApplicationsPool() {
        local.withPropertyValues("pool=billing").run(context -> {
            context.getBean(JobPools.class).application().onStandby(StandbyReason.STEP_DOWN);
            assertThatThrownBy(context.getBean(Reports.class)::epoch).isInstanceOf(NotPrimaryException.class);
        });
    }

    @Test
    void runThatEndsInTimeIsNotInterruptedLater() {
        local.withPropertyValues("job.limit=500ms").run(context -> {
            Reports reports = context.getBean(Reports.class);
            reports.end();
            reports.hang();
            assertThat(time.timers()).doesNotContain(Duration.ofMillis(500));
            time.advance(Duration.ofSeconds(1));
            assertThat(Thread.interrupted()).isFalse();
        });
    }

    @ParameterizedTest
    @CsvSource({
        "Unscheduled, exactly one @Scheduled",
        "Twice, exactly one @Scheduled",
        "Never, never due",
        "Hasty, at least 1 s",
        "Once, listen to LeaseGrantedEvent",
        "SameName, exists already",
        "WithText, only an Instant and an Epoch"
    })
    void wrongJobIsRefusedAtTheStart(String bean, String problem) throws ClassNotFoundException {
        local.withUserConfiguration(Scheduling.class, Class.forName(getClass().getName() + "$" + bean))
                .run(context -> assertThat(context.getStartupFailure()).hasStackTraceContaining(problem));
    }

    @Test
    void jobIsRefusedWithTheSchedulingOfAnotherLibrary() {
        local.withBean(ScheduledAnnotationBeanPostProcessor.class)
                .withUserConfiguration(Hasty.class)
                .run(context -> assertThat(context.getStartupFailure()).hasStackTraceContaining("another library"));
    }

    @EnableScheduling
    static class Scheduling {}

    static class Unscheduled {
        @PrimaryOnly(repeatInterrupted = true)
        void run() {}
    }

    static class Twice {
        @Scheduled(cron = "@daily")
        @Scheduled(cron = "@hourly")
        @PrimaryOnly(job = "a")
        void run() {}
    }

    static class Never {
        @Scheduled(cron = "0 0 0 31 2 *")
        @PrimaryOnly(job = "a")
        void run() {}
    }

    static class Hasty {
        @Scheduled(fixedDelay = 500)
        @PrimaryOnly(job = "a")
        void run() {}
    }

    static class Once {
        @Scheduled(fixedDelay = 1000, timeUnit = TimeUnit.DAYS)
        @PrimaryOnly
        void run() {}
    }

    static class SameName {
        @Scheduled(cron = "@daily")
        @PrimaryOnly(job = "a")
        void first() {}

        @Scheduled(cron = "@daily")
        @PrimaryOnly(job = "a")
        void second() {}
    }

    static class WithText {
        @Scheduled(cron = "@daily")
        @PrimaryOnly(job = "a")
        void run(String text) {}
    }

    @Lazy
    static class Reports {
        private final List<String> done = new CopyOnWriteArrayList<>();
        private final Semaphore mayEnd = new Semaphore(0);
        private final CurrentEpoch epoch;

        Reports(CurrentEpoch epoch) {
            this.epoch = epoch;
        }

        List<String> done() {
            return done;
        }

        void end() {
            mayEnd.release();
        }

        @PrimaryOnly(pool = "${pool:reports}")
        Epoch epoch() {
            return epoch.get();
        }

        @PrimaryOnly(pool = "reports")
        void within(Runnable inner) {
            inner.run();
        }

        @PrimaryOnly(maxDuration = "${job.limit:50ms}")
        void hang() {
            try {
                mayEnd.acquire();
            } catch (InterruptedException e) {
                done.add("interrupted");
                mayEnd.acquireUninterruptibly();
            }
        }
    }
}
