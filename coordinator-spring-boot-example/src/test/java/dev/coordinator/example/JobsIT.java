package dev.coordinator.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.spring.CoordinatorAutoConfiguration;
import dev.coordinator.spring.PrimaryOnly;
import dev.coordinator.test.TestCluster;
import dev.coordinator.test.TestClusterExtension;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Scheduled jobs of an instance that shares its pool with another one. */
@Timeout(120)
final class JobsIT {

    private static final long HOUR_MILLIS = 3_600_000;

    @RegisterExtension
    final TestCluster cluster = new TestClusterExtension();

    private final List<String> done = new CopyOnWriteArrayList<>();

    @Test
    void skippedRunIsMadeUpOnceWhenTheInstanceBecomesPrimaryOfItsPool() {
        Membership other = cluster.client("other").join(Member.of("billing", "other"));
        cluster.advance(Duration.ofSeconds(1));
        try (ConfigurableApplicationContext context = start(Hourly.class)) {
            advanceUntil(() -> done.contains("report"));
            assertThat(done).containsExactly("report");
            assertThat(cluster.primary("reports")).contains("me");

            other.close();
            advanceUntil(() -> done.size() >= 3);
            assertThat(done).containsExactlyInAnyOrder("report", "delay", "rate");

            Membership membership = context.getBean(Membership.class);
            membership.unelectable("for a moment");
            advanceUntil(() -> !membership.isPrimary());
            membership.electable();
            advanceUntil(membership::isPrimary);
            await().during(Duration.ofMillis(300)).until(() -> done.size() == 3);
        }
        assertThat(cluster.primary("reports")).isEmpty();
    }

    @Test
    void instanceWhoseRunTakesTooLongIsReplacedAndCanBePrimaryAgain() {
        try (ConfigurableApplicationContext context = start(Hanging.class)) {
            cluster.advance(Duration.ofSeconds(1));
            Membership other = cluster.client("other").join(Member.of("billing", "other"));
            advanceUntil(other::isPrimary);
            assertThat(done).containsExactly("interrupted");

            other.close();
            advanceUntil(context.getBean(Membership.class)::isPrimary);
        }
    }

    private void advanceUntil(Callable<Boolean> condition) {
        await().pollInSameThread().atMost(Duration.ofSeconds(40)).until(() -> {
            cluster.advance(Duration.ofSeconds(5));
            return condition.call();
        });
    }

    private ConfigurableApplicationContext start(Class<?> jobs) {
        return new SpringApplicationBuilder(jobs, CoordinatorAutoConfiguration.class)
                .initializers((GenericApplicationContext context) -> {
                    context.registerBean(Coordinator.class, () -> cluster.client("me"));
                    context.registerBean(Done.class, () -> new Done(done));
                })
                .run(
                        "--spring.application.name=billing",
                        "--coordinator.instance-id=me",
                        "--spring.main.web-application-type=none");
    }

    record Done(List<String> steps) {}

    @EnableScheduling
    static class Hourly {
        private final Done done;

        Hourly(Done done) {
            this.done = done;
        }

        @Scheduled(fixedDelay = HOUR_MILLIS)
        @PrimaryOnly
        void delay() {
            done.steps().add("delay");
        }

        @Scheduled(fixedRateString = "PT1H")
        @PrimaryOnly
        void rate(Epoch epoch) {
            done.steps().add("rate");
        }

        @Scheduled(fixedDelay = HOUR_MILLIS, initialDelay = HOUR_MILLIS)
        @PrimaryOnly
        void notDue() {
            done.steps().add("not due");
        }

        @Scheduled(fixedDelay = HOUR_MILLIS)
        @PrimaryOnly(pool = "reports")
        void report() {
            done.steps().add("report");
        }
    }

    @EnableScheduling
    static class Hanging {
        private final Done done;

        Hanging(Done done) {
            this.done = done;
        }

        @Scheduled(fixedDelay = HOUR_MILLIS)
        @PrimaryOnly(maxDuration = "300ms")
        void hang() {
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                done.steps().add("interrupted");
            }
        }
    }
}
