package dev.coordinator.spring;

import static dev.coordinator.spring.ManualApplications.advanceUntil;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Membership;
import dev.coordinator.client.internal.ClientTime;
import dev.coordinator.testing.ManualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.context.support.SimpleThreadScope;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.ScheduledTaskHolder;

/** {@code cron} methods without a job name. The time begins at a full hour. */
@Timeout(180)
final class CronMethodsTest {

    private static final Instant FIRST_DUE = ManualTime.START.plus(Duration.ofMinutes(30));

    private final ManualTime time = new ManualTime();
    private final List<Instant> runs = new CopyOnWriteArrayList<>();
    private final ApplicationContextRunner application = ManualApplications.withScheduler(
                    ManualApplications.application(time), time)
            .withPropertyValues("spring.application.name=billing", "cron=0 30 10 * * *")
            .withBean(
                    Coordinator.class, () -> ClientTime.standaloneBuilder(time).connect())
            .withBean(Scheduling.class);

    @EnableScheduling
    static class Scheduling {}

    static class Invoices {
        private final List<Instant> runs;

        Invoices(List<Instant> runs) {
            this.runs = runs;
        }

        @Scheduled(cron = "${cron}", zone = "UTC")
        @PrimaryOnly
        void send(Instant due) {
            runs.add(due);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100})
    void runThatFallsIntoAFailoverIsMadeUpOnce(int jobs) {
        withJobs(jobs).run(context -> {
            assertThat(awaitRecords(context)).containsKey("job/Invoices::send");

            failOver(context, () -> jumpTo(FIRST_DUE.plus(Duration.ofMinutes(10))));
            advanceUntil(time, () -> runs.size() >= jobs);
            failOver(context, () -> {});
            passTicks();

            assertThat(runs).hasSize(jobs).containsOnly(FIRST_DUE);
            write(context, Map.of("own", "x".repeat(1000)));
            ManualApplications.close(context, time);
        });
    }

    @Test
    void runIsReportedInsteadAfterAnHour() {
        withJobs(1).run(context -> {
            awaitRecords(context);

            failOver(context, () -> jumpTo(FIRST_DUE.plus(Duration.ofMinutes(61))));

            advanceUntil(time, () -> checkpoints(context).toString().contains("\"missed\":1"));
            assertThat(runs).isEmpty();
            ManualApplications.close(context, time);
        });
    }

    /** For the job, a scheduler that is busy with another method is the same as a jump of the time. */
    @Test
    void runThatHasWaitedForTheSchedulerStartsHoweverLateAndNothingIsMissed() {
        withJobs(1).run(context -> {
            awaitRecords(context);
            passTicks();
            Instant tomorrow = FIRST_DUE.plus(Duration.ofDays(1));

            jumpTo(tomorrow.plus(Duration.ofMinutes(90)));

            advanceUntil(time, () -> checkpoints(context).toString().contains("\"ok\""));
            assertThat(runs).containsExactly(tomorrow);
            assertThat(checkpoints(context).toString()).doesNotContain("\"missed\":1");
            ManualApplications.close(context, time);
        });
    }

    @Test
    void springListsTheMethodWithItsExpression() {
        withJobs(1).run(context -> {
            assertThat(context.getBean(ScheduledTaskHolder.class).getScheduledTasks())
                    .map(each -> ((CronTask) each.getTask()).getExpression())
                    .containsExactly("0 30 10 * * *");
            ManualApplications.close(context, time);
        });
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void recordOfARenamedMethodIsDeletedButNotThatOfANamedJob(CapturedOutput log) {
        withJobs(1).run(context -> {
            awaitRecords(context);
            write(
                    context,
                    Map.of(
                            "job/Invoices::due",
                            "{\"next\":1}",
                            "job/Invoices::later",
                            "{\"next\":4000000000}",
                            "job/backup",
                            "{\"next\":1}",
                            "job-times",
                            "000001N0000001"));

            failOver(context, () -> {});

            advanceUntil(time, () -> checkpoints(context).keySet().equals(Set.of("job/Invoices::send", "job/backup")));
            assertThat(log)
                    .contains("Job Invoices::due: the run for 1970-01-01T00:00:01Z is lost", "or removed: 1.")
                    .doesNotContain("Invoices::later", "Invoices::send");
            ManualApplications.close(context, time);
        });
    }

    static class Nightly {
        @Scheduled(cron = "${cron}", zone = "UTC")
        @PrimaryOnly(job = "billing::nightly")
        void run() {}
    }

    @Test
    void namedJobKeepsItsRecordAlthoughItsNameLooksLikeThatOfAMethod() {
        application.withBean(Nightly.class).run(context -> {
            awaitRecords(context);

            failOver(context, () -> jumpTo(FIRST_DUE.plusSeconds(60)));

            advanceUntil(time, () -> checkpoints(context).toString().contains("\"due\":" + FIRST_DUE.getEpochSecond()));
            ManualApplications.close(context, time);
        });
    }

    /** With 20 jobs, the last name has a shared record. */
    @ParameterizedTest
    @CsvSource({"1, 0", "20, 8"})
    void beanThatIsCreatedAgainKeepsItsRecord(int jobs, int number) {
        withJobs(jobs).run(context -> {
            awaitRecords(context);
            GenericApplicationContext beans = (GenericApplicationContext) context.getSourceApplicationContext();
            beans.removeBeanDefinition("invoices" + number);
            beans.registerBean("again", Invoices.class, () -> new Invoices(runs));
            beans.getBean("again");
            passTicks();

            jumpTo(FIRST_DUE);
            advanceUntil(time, () -> runs.size() >= jobs);
            failOver(context, () -> {});
            passTicks();

            assertThat(runs).hasSize(jobs);
            ManualApplications.close(context, time);
        });
    }

    @Test
    void applicationSeesItsOwnCheckpointsAndNamedJobsButNoOtherRecords() {
        withJobs(20).run(context -> {
            assertThat(awaitRecords(context)).containsKeys("job/Invoices::send", "job-times");

            write(context, Map.of("orders::offset", "17", "job/backup", "{\"next\":1}"));

            assertThat(checkpoints(context.getBean(Membership.class))).containsOnlyKeys("orders::offset", "job/backup");
            ManualApplications.close(context, time);
        });
    }

    /** A refresh of Spring Cloud destroys such a bean, and only the next call creates it again. */
    @Test
    void methodOfADestroyedScopedBeanRunsUntilItsSuccessorExists() {
        String name = "scopedTarget.invoices";
        List<Instant> successorRuns = new CopyOnWriteArrayList<>();
        Iterator<Invoices> instances =
                List.of(new Invoices(runs), new Invoices(successorRuns)).iterator();
        application
                .withInitializer(context -> context.getBeanFactory().registerScope("refresh", new SimpleThreadScope()))
                .withBean(name, Invoices.class, instances::next, bean -> bean.setScope("refresh"))
                .run(context -> {
                    context.getBean(name);
                    failOver(context, () -> {});
                    awaitRecords(context);

                    context.getBeanFactory().destroyScopedBean(name);
                    jumpTo(FIRST_DUE);
                    advanceUntil(time, () -> checkpoints(context).toString().contains("\"ok\""));

                    context.getBean(name);
                    Instant tomorrow = FIRST_DUE.plus(Duration.ofDays(1));
                    jumpTo(tomorrow);
                    advanceUntil(time, () -> !successorRuns.isEmpty());
                    passTicks();

                    assertThat(runs).containsExactly(FIRST_DUE);
                    assertThat(successorRuns).containsExactly(tomorrow);
                    ManualApplications.close(context, time);
                });
    }

    static class LockedInvoices extends Invoices {
        LockedInvoices(List<Instant> runs) {
            super(runs);
        }

        @Scheduled(cron = "${cron}", zone = "UTC")
        @SchedulerLock
        @PrimaryOnly
        @Override
        void send(Instant due) {
            super.send(due);
        }
    }

    @Test
    void runWithShedLockIsNotMadeUpIfItWasDueBeforeRunsWereAdmitted() {
        AtomicReference<Runnable> onStart = new AtomicReference<>(() -> {});
        application
                .withBean(LockedInvoices.class, () -> new LockedInvoices(runs))
                .withBean(PrimaryLifecycle.class, () -> new PrimaryLifecycle() {
                    @Override
                    public void start(Epoch epoch) {
                        Objects.requireNonNull(onStart.get()).run();
                    }

                    @Override
                    public void stop() {}
                })
                .run(context -> {
                    failOver(context, () -> onStart.set(() -> jumpTo(FIRST_DUE.plusSeconds(60))));
                    advanceUntil(time, () -> time.instant().isAfter(FIRST_DUE));
                    passTicks();
                    assertThat(runs).isEmpty();

                    Instant tomorrow = FIRST_DUE.plus(Duration.ofDays(1));
                    jumpTo(tomorrow);

                    advanceUntil(time, () -> runs.equals(List.of(tomorrow)));
                    ManualApplications.close(context, time);
                });
    }

    @Test
    void methodRunsAlthoughTheApplicationHasFilledThePool() {
        withJobs(1).run(context -> {
            awaitRecords(context);
            write(context, Map.of("job/Invoices::send", "", "own", "x".repeat(4090)));
            failOver(context, () -> {});
            passTicks();

            jumpTo(FIRST_DUE);

            advanceUntil(time, () -> runs.equals(List.of(FIRST_DUE)));
            ManualApplications.close(context, time);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"-", "0 0 0 30 2 *"})
    void methodCanBeTurnedOff(String cron) {
        withJobs(1)
                .withPropertyValues("cron=" + cron)
                .run(context -> assertThat(checkpoints(context)).isEmpty());
    }

    private ApplicationContextRunner withJobs(int count) {
        return application.withInitializer(context -> IntStream.range(0, count)
                .forEach(number -> ((GenericApplicationContext) context)
                        .registerBean("invoices" + number, Invoices.class, () -> new Invoices(runs))));
    }

    private Map<String, String> awaitRecords(ApplicationContext context) {
        advanceUntil(time, () -> !checkpoints(context).isEmpty());
        return checkpoints(context);
    }

    private void failOver(ApplicationContext context, Runnable withoutPrimary) {
        Membership membership = context.getBean(Membership.class);
        membership.unelectable("for a moment");
        advanceUntil(time, () -> !membership.isPrimary());
        withoutPrimary.run();
        membership.electable();
        advanceUntil(time, membership::isPrimary);
    }

    private void jumpTo(Instant now) {
        time.setWallClock(now);
    }

    /** A tick may wait for the client, so time must pass meanwhile. */
    private void passTicks() {
        Instant end = time.instant().plusSeconds(10);
        advanceUntil(time, () -> time.instant().isAfter(end));
    }

    private void write(ApplicationContext context, Map<String, String> values) {
        Membership membership = context.getBean(Membership.class);
        CompletableFuture<Void> write = membership.writeCheckpointsAsync(
                membership.lease().orElseThrow().epoch(), values);
        advanceUntil(time, write::isDone);
        write.join();
    }

    private static Map<String, String> checkpoints(ApplicationContext context) {
        return checkpoints(context.getBean(ApplicationMembership.class).joined().orElseThrow());
    }

    private static Map<String, String> checkpoints(Membership membership) {
        return membership.checkpoints(membership.lease().orElseThrow().epoch()).values();
    }
}
