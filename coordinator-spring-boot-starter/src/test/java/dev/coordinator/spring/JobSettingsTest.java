package dev.coordinator.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Membership;
import dev.coordinator.client.StandbyReason;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Lazy;

/** Attributes of {@link PrimaryOnly}: a pool of its own, and a maximum duration. */
@Timeout(60)
final class JobSettingsTest {

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(CoordinatorAutoConfiguration.class))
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
            context.getBean(ApplicationMembership.class).onStandby(StandbyReason.STEP_DOWN);
            Reports reports = context.getBean(Reports.class);
            assertThat(reports.epoch()).isEqualTo(new Epoch(1));
            assertThatThrownBy(() -> reports.within(reports::hang)).isInstanceOf(NotPrimaryException.class);
        });
    }

    @Test
    void methodCanNameTheApplicationsPool() {
        local.withPropertyValues("pool=billing").run(context -> {
            context.getBean(ApplicationMembership.class).onStandby(StandbyReason.STEP_DOWN);
            assertThatThrownBy(context.getBean(Reports.class)::epoch).isInstanceOf(NotPrimaryException.class);
        });
    }

    @Test
    void leaseIsHeldUntilAnOverdueRunHasEndedAndTheApplicationsOwnReasonOutlastsIt() {
        application.withBean(Coordinator.class, Coordinator::standalone).run(context -> {
            Membership membership = context.getBean(Membership.class);
            Reports reports = context.getBean(Reports.class);
            await().ignoreExceptions().until(reports::isAdmitted);
            Thread work = new Thread(reports::hang);
            work.start();
            try {
                await().until(() -> reports.done().contains("interrupted"));
                membership.electable();
                await().during(Duration.ofMillis(300))
                        .until(() -> membership.fencingToken().orElse(0) == 1);
                assertThatThrownBy(reports::isAdmitted).isInstanceOf(NotPrimaryException.class);
                membership.unelectable("no database");
            } finally {
                reports.end();
                work.join();
            }
            await().during(Duration.ofSeconds(2)).until(() -> !membership.isPrimary());
            membership.electable();
            await().until(() -> membership.fencingToken().orElse(0) == 2);
        });
    }

    @Test
    void runThatEndsInTimeIsNotInterruptedLater() {
        local.withPropertyValues("job.limit=500ms").run(context -> {
            Reports reports = context.getBean(Reports.class);
            reports.end();
            reports.hang();
            await().pollInSameThread().during(Duration.ofMillis(700)).until(() -> !Thread.interrupted());
        });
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

        @PrimaryOnly
        boolean isAdmitted() {
            return true;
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
