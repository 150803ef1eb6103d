package dev.coordinator.spring;

import static dev.coordinator.spring.ManualApplications.advanceUntil;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.MemberRole;
import dev.coordinator.client.Membership;
import dev.coordinator.client.internal.ClientTime;
import dev.coordinator.testing.ManualTime;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;

/** Methods with {@link PrimaryOnly#job}. */
@Timeout(120)
final class RecordedJobTest {

    private final ManualTime time = new ManualTime();
    private final ApplicationContextRunner application = ManualApplications.application(time)
            .withPropertyValues("spring.application.name=billing")
            .withBean(
                    Coordinator.class, () -> ClientTime.standaloneBuilder(time).connect());
    private final ApplicationContextRunner scheduling =
            ManualApplications.withScheduler(application, time).withUserConfiguration(Scheduling.class);

    @Test
    void missedRunIsMadeUpAndItsEndIsRecordedBeforeTheLeaseIsReleased() {
        scheduling
                .withUserConfiguration(Report.class)
                .withPropertyValues("coordinator.stop-timeout=1h")
                .run(context -> {
                    Report report = context.getBean(Report.class);
                    Instant due = makeDue(context);
                    advanceUntil(time, () -> report.starts().contains(due + " in 1"));
                    assertThat(record(context)).contains("\"running\"");

                    Membership membership = context.getBean(Membership.class);
                    membership.release();
                    advanceUntil(time, () -> membership.status().role() == MemberRole.DRAINING);
                    report.end();

                    advanceUntil(time, () -> membership.fencingToken().orElse(0) == 2);
                    assertThat(record(context)).contains("\"ok\"");
                    assertThat(next(context).atZone(ZoneId.of("Asia/Tokyo")).toLocalTime())
                            .isEqualTo(LocalTime.of(3, 0));
                    assertThat(report.starts()).hasSize(1);
                    ManualApplications.close(context, time);
                });
    }

    @Test
    void runThatReturnsAfterAnInterruptIsRepeated() {
        scheduling
                .withUserConfiguration(Report.class)
                .withPropertyValues("job.limit=10ms")
                .run(context -> {
                    Report report = context.getBean(Report.class);
                    Instant due = makeDue(context);
                    advanceUntil(time, () -> !report.starts().isEmpty());
                    advanceUntil(time, () -> report.starts().contains(due + " in 2"));
                    report.end();
                    ManualApplications.close(context, time);
                });
    }

    @Test
    void fixedDelayRunsAtOnceAndItsFailureIsRecordedAlsoWithoutACluster() {
        scheduling
                .withUserConfiguration(Cleanup.class)
                .withPropertyValues("coordinator.enabled=false")
                .run(context -> advanceUntil(time, () -> record(context).contains("\"failed\"")));
    }

    @Test
    void initialDelayIsInTheFirstRecordAndDelaysNoRunThatIsDue() {
        scheduling
                .withUserConfiguration(Cleanup.class)
                .withPropertyValues("initial=PT24H")
                .run(context -> {
                    advanceUntil(time, () -> !record(context).isEmpty());
                    assertThat(next(context)).isAfter(time.instant().plus(Duration.ofHours(23)));
                    makeDue(context);
                    advanceUntil(time, () -> record(context).contains("\"failed\""));
                    ManualApplications.close(context, time);
                });
    }

    @Test
    void jobIsAnnouncedAlsoAfterTheLabelsWereReplacedAndFollowsARequest() {
        scheduling.withUserConfiguration(Report.class).run(context -> {
            Membership membership = context.getBean(Membership.class);
            Report report = context.getBean(Report.class);
            advanceUntil(time, () -> !record(context).isEmpty());
            membership.update(membership.member().labels(Map.of("zone", "a")));
            advanceUntil(time, () -> membership.member().labels().size() == 2);
            assertThat(membership.member().labels())
                    .containsEntry("coordinator/jobs", "report|0 0 3 29 2 *|Asia/Tokyo");

            report.end();
            var _ = membership.writeCheckpointsAsync(new Epoch(1), Map.of("job-run/report", "{}"));
            advanceUntil(time, () -> record(context).contains(",1,\"ok\","));
            assertThat(report.starts()).hasSize(1);
            ManualApplications.close(context, time);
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
    private Instant makeDue(ApplicationContext context) {
        advanceUntil(time, () -> !record(context).isEmpty());
        long due = time.instant().getEpochSecond() - 3_600;
        CompletableFuture<Void> write = context.getBean(Membership.class)
                .writeCheckpointsAsync(new Epoch(1), Map.of("job/report", "{\"next\":" + due + "}"));
        advanceUntil(time, write::isDone);
        write.join();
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
