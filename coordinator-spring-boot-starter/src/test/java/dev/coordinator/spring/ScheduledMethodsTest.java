package dev.coordinator.spring;

import static dev.coordinator.spring.ManualApplications.advanceUntil;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Membership;
import dev.coordinator.client.internal.ClientTime;
import dev.coordinator.client.internal.job.JobScheduler.FailedPart;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.support.SimpleThreadScope;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Which scheduled methods are jobs, how long they last, and when a poller counts as failing. */
@Timeout(120)
final class ScheduledMethodsTest {

    private final ManualTime time = new ManualTime();
    private final List<Integer> runs = new CopyOnWriteArrayList<>();
    private final ApplicationContextRunner application = ManualApplications.withScheduler(
                    ManualApplications.application(time), time)
            .withPropertyValues("spring.application.name=billing", "coordinator.enabled=false")
            .withBean(Scheduling.class);

    /** A refresh of Spring Cloud destroys such a bean, and only the next call creates it again. */
    @Test
    void jobOfADestroyedScopedBeanRunsUntilItsSuccessorExists() {
        String name = "scopedTarget.invoices";
        AtomicInteger generation = new AtomicInteger();
        application
                .withInitializer(context -> context.getBeanFactory().registerScope("refresh", new SimpleThreadScope()))
                .withBean(
                        name,
                        Invoices.class,
                        () -> new Invoices(runs, generation.incrementAndGet()),
                        bean -> bean.setScope("refresh"))
                .run(context -> {
                    context.getBean(name);
                    context.getBeanFactory().destroyScopedBean(name);
                    advanceUntil(time, () -> runs.size() >= 2);
                    assertThat(runs).containsOnly(1);

                    context.getBean(name);
                    advanceUntil(time, () -> runs.indexOf(2) < runs.lastIndexOf(2));

                    assertThat(runs).isSorted();
                    assertThat(records(context)).containsExactly("job/Invoices::send");
                    ManualApplications.close(context, time);
                });
    }

    /** The primary gives way for such a part. */
    @Test
    void pollerIsAFailingPartFromHalfAMinuteOfFailuresUntilItSucceeds() {
        AtomicBoolean fails = new AtomicBoolean(true);
        long begin = time.nanoTime();
        application.withBean(Outbox.class, () -> new Outbox(fails)).run(context -> {
            FailingParts parts = context.getBean(JobPools.class).application().failingParts();

            advanceUntil(time, () -> !parts.current().isEmpty());
            assertThat(time.since(begin)).isGreaterThanOrEqualTo(Duration.ofSeconds(30));
            assertThat(parts.current())
                    .containsExactly(new FailedPart("Outbox::relay", true, IllegalStateException.class.getName()));

            fails.set(false);
            advanceUntil(time, () -> parts.current().isEmpty());
        });
    }

    @Test
    void classWithAJobMayDeclareTheClient() {
        application
                .withPropertyValues("coordinator.enabled=true")
                .withUserConfiguration(OwnClient.class)
                .run(context -> assertThat(context.getBean(Membership.class).isPrimary())
                        .isTrue());
    }

    static class OwnClient {
        @Bean
        Coordinator client(Time time) {
            return ClientTime.standaloneBuilder(time).connect();
        }

        @Scheduled(cron = "@yearly")
        @PrimaryOnly
        void archive() {}
    }

    private static Set<String> records(ApplicationContext context) {
        return context.getBean(JobPools.class)
                .application()
                .joined()
                .orElseThrow()
                .checkpoints(new Epoch(1))
                .values()
                .keySet();
    }

    @EnableScheduling
    static class Scheduling {}

    static class Invoices {
        private final List<Integer> runs;
        private final int generation;

        Invoices(List<Integer> runs, int generation) {
            this.runs = runs;
            this.generation = generation;
        }

        /** Spring ignores the result. */
        @Scheduled(cron = "* * * * * *")
        @PrimaryOnly
        boolean send() {
            return runs.add(generation);
        }
    }

    static class Outbox {
        private final AtomicBoolean fails;

        Outbox(AtomicBoolean fails) {
            this.fails = fails;
        }

        @Scheduled(fixedRate = 5000)
        @PrimaryOnly
        void relay() {
            if (fails.get()) {
                throw new IllegalStateException("wrong password: secret");
            }
        }
    }
}
