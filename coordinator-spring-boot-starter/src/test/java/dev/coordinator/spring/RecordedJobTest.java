package dev.coordinator.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.MemberRole;
import dev.coordinator.client.Membership;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;

/** Methods with {@link PrimaryOnly#job}. */
@Timeout(120)
final class RecordedJobTest {

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(CoordinatorAutoConfiguration.class))
            .withPropertyValues("spring.application.name=billing")
            .withBean(Coordinator.class, Coordinator::standalone);
    private final ApplicationContextRunner scheduling = application.withUserConfiguration(Scheduling.class);

    @Test
    void missedRunIsMadeUpAndItsEndIsRecordedBeforeTheLeaseIsReleased() {
        scheduling
                .withUserConfiguration(Report.class)
                .withPropertyValues("coordinator.stop-timeout=60s")
                .run(context -> {
                    Report report = context.getBean(Report.class);
                    Instant due = makeDue(context);
                    await().atMost(PATIENCE).until(() -> report.starts().contains(due + " in 1"));
                    assertThat(record(context)).contains("\"running\"");

                    Membership membership = context.getBean(Membership.class);
                    membership.release();
                    await().atMost(PATIENCE).until(() -> membership.status().role() == MemberRole.DRAINING);
                    report.end();

                    await().atMost(PATIENCE)
                            .until(() -> membership.fencingToken().orElse(0) == 2);
                    assertThat(record(context)).contains("\"ok\"");
                    assertThat(next(context).atZone(ZoneId.of("Asia/Tokyo")).toLocalTime())
                            .isEqualTo(LocalTime.of(3, 0));
                    assertThat(report.starts()).hasSize(1);
                });
    }

    @ParameterizedTest
    @CsvSource({"coordinator.stop-timeout=10ms, true", "job.limit=10ms, false"})
    void runThatReturnsAfterAnInterruptIsRepeated(String property, boolean release) {
        scheduling
                .withUserConfiguration(Report.class)
                .withPropertyValues(property)
                .run(context -> {
                    Report report = context.getBean(Report.class);
                    Instant due = makeDue(context);
                    await().atMost(PATIENCE).until(() -> !report.starts().isEmpty());
                    if (release) {
                        context.getBean(Membership.class).release();
                    }
                    await().atMost(PATIENCE).until(() -> report.starts().contains(due + " in 2"));
                });
    }

    @Test
    void fixedDelayRunsAtOnceAndItsFailureIsRecordedAlsoWithoutACluster() {
        scheduling
                .withUserConfiguration(Cleanup.class)
                .withPropertyValues("coordinator.enabled=false")
                .run(context ->
                        await().atMost(PATIENCE).until(() -> record(context).contains("\"failed\"")));
    }

    @Test
    void initialDelayIsInTheFirstRecordAndDelaysNoRunThatIsDue() {
        scheduling
                .withUserConfiguration(Cleanup.class)
                .withPropertyValues("initial=PT24H")
                .run(context -> {
                    await().atMost(PATIENCE)
                            .ignoreExceptions()
                            .until(() -> !record(context).isEmpty());
                    assertThat(next(context)).isAfter(Instant.now().plus(Duration.ofHours(23)));
                    makeDue(context);
                    await().atMost(PATIENCE).until(() -> record(context).contains("\"failed\""));
                });
    }

    static Stream<Arguments> wrongJobs() {
        return Stream.of(
                Arguments.of(Report.class, "name=a b", "the name of a job must be"),
                Arguments.of(Report.class, "name=", "need a job"),
                Arguments.of(Report.class, "window=500ms", "catchUp must be from 1s"),
                Arguments.of(Report.class, "cron=0 0 0 30 2 *", "never due"),
                Arguments.of(Cleanup.class, "delay=1500", "whole seconds"),
                Arguments.of(Cleanup.class, "initial=P400D", "at most 366 days"),
                Arguments.of(Unscheduled.class, "", "exactly one @Scheduled"),
                Arguments.of(Twice.class, "", "exactly one @Scheduled"),
                Arguments.of(Rate.class, "", "needs cron or fixedDelay"),
                Arguments.of(Detached.class, "", "can't be @Async"),
                Arguments.of(WithText.class, "", "only an Instant and an Epoch"));
    }

    @ParameterizedTest
    @MethodSource("wrongJobs")
    void wrongJobIsRefusedAtTheStart(Class<?> bean, String property, String problem) {
        scheduling
                .withUserConfiguration(bean)
                .withPropertyValues(property)
                .run(context -> assertThat(context.getStartupFailure()).hasStackTraceContaining(problem));
    }

    @Test
    void twoJobsCannotShareAName() {
        scheduling
                .withUserConfiguration(Report.class, Cleanup.class)
                .run(context -> assertThat(context.getStartupFailure()).hasStackTraceContaining("exists already"));
    }

    @Test
    void jobIsRefusedWithTheSchedulingOfAnotherLibrary() {
        application
                .withBean(ScheduledAnnotationBeanPostProcessor.class)
                .withUserConfiguration(Cleanup.class)
                .run(context -> assertThat(context.getStartupFailure()).hasStackTraceContaining("another library"));
    }

    /** Writes the record of a run that was due an hour ago. */
    private static Instant makeDue(ApplicationContext context) {
        await().atMost(PATIENCE).ignoreExceptions().until(() -> !record(context).isEmpty());
        long due = Instant.now().getEpochSecond() - 3_600;
        context.getBean(Membership.class)
                .writeCheckpoints(new Epoch(1), Map.of("job/report", "{\"next\":" + due + "}"));
        return Instant.ofEpochSecond(due);
    }

    private static Instant next(ApplicationContext context) {
        return Instant.ofEpochSecond(Long.parseLong(record(context).replaceAll(".*\"next\":(\\d+).*", "$1")));
    }

    private static String record(ApplicationContext context) {
        Membership membership = context.getBean(Membership.class);
        return membership
                .checkpoints(membership.lease().orElseThrow().epoch())
                .get("job/report")
                .orElse("");
    }

    @EnableScheduling
    static class Scheduling {}

    static class Report {
        private final List<String> starts = new CopyOnWriteArrayList<>();
        private final Semaphore mayEnd = new Semaphore(0);

        List<String> starts() {
            return starts;
        }

        void end() {
            mayEnd.release();
        }

        @Scheduled(cron = "${cron:0 0 3 29 2 *}", zone = "${zone:Asia/Tokyo}")
        @PrimaryOnly(
                job = "${name:report}",
                catchUp = "${window:2h}",
                repeatInterrupted = true,
                maxDuration = "${job.limit:1h}")
        void write(Instant due, Epoch epoch) {
            starts.add(due + " in " + epoch);
            try {
                mayEnd.acquire();
            } catch (InterruptedException e) {
                starts.add("interrupted");
            }
        }
    }

    static class Cleanup {
        @Scheduled(fixedDelayString = "${delay:PT6H}", initialDelayString = "${initial:0}")
        @PrimaryOnly(job = "report")
        void run() {
            throw new IllegalStateException("as the test expects");
        }
    }

    static class Unscheduled {
        @PrimaryOnly(job = "a")
        void run() {}
    }

    static class Twice {
        @Scheduled(cron = "@daily")
        @Scheduled(cron = "@hourly")
        @PrimaryOnly(job = "a")
        void run() {}
    }

    static class Rate {
        @Scheduled(fixedRate = 60_000)
        @PrimaryOnly(job = "a")
        void run() {}
    }

    static class Detached {
        @Async
        @Scheduled(cron = "@daily")
        @PrimaryOnly(job = "a")
        void run() {}
    }

    static class WithText {
        @Scheduled(cron = "@daily")
        @PrimaryOnly(job = "a")
        void run(String text) {}
    }
}
