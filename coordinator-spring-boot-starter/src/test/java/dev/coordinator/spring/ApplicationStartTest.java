package dev.coordinator.spring;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.internal.ClientTime;
import dev.coordinator.testing.FreePorts;
import dev.coordinator.testing.ManualTime;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;

/** The start waits for the role. The test calls its methods on the event that starts Spring's scheduler. */
@Timeout(180)
final class ApplicationStartTest {

    private final ManualTime time = new ManualTime();
    private final List<String> done = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> beanStarted = new CompletableFuture<>();
    private final ApplicationContextRunner application = ManualApplications.application(time)
            .withPropertyValues("spring.application.name=billing")
            .withBean(Jobs.class)
            .withInitializer(context -> context.addApplicationListener(event -> {
                if (event instanceof ContextRefreshedEvent) {
                    context.getBean(Jobs.class).bill(done);
                    context.getBean(Jobs.class).report(done);
                    done.add("started");
                }
            }));
    private final ApplicationContextRunner primary = application
            .withBean(Coordinator.class, () -> ClientTime.standalone(time))
            .withBean(PrimaryLifecycle.class, () -> new PrimaryLifecycle() {
                @Override
                public void start(Epoch epoch) {
                    beanStarted.join();
                }

                @Override
                public void stop() {}
            });

    static class Jobs {

        @PrimaryOnly
        void bill(List<String> done) {
            done.add("billed");
        }

        @PrimaryOnly(pool = "reports")
        void report(List<String> done) {
            done.add("reported");
        }
    }

    /** After a failure, the application must not outlive its test. */
    @AfterEach
    void releaseBean() {
        beanStarted.complete(null);
    }

    @Test
    void firstCallsRunInEachPool() {
        CompletableFuture<Void> run = start(primary);
        // The client's listener and the start both wait for the bean.
        await().until(() -> Collections.frequency(time.timers(), PrimaryRuns.LEASE_CHECK_INTERVAL) >= 2);
        beanStarted.complete(null);

        assertThat(run).succeedsWithin(PATIENCE);
        assertThat(done).containsExactly("billed", "reported", "started");
    }

    @Test
    void firstCallsFollowTheListenersOfTheGrant() {
        CompletableFuture<Void> run = start(application
                .withBean(Coordinator.class, () -> ClientTime.standalone(time))
                .withBean(
                        ApplicationListener.class,
                        () -> ApplicationListener.forPayload(event -> {
                            if (event instanceof LeaseGrantedEvent) {
                                done.add("preparing");
                                beanStarted.join();
                                done.add("prepared");
                            }
                        })));
        // The client's listener and the start both wait for it.
        await().until(() -> done.contains("preparing")
                && Collections.frequency(time.timers(), PrimaryRuns.LEASE_CHECK_INTERVAL) >= 2);
        beanStarted.complete(null);

        assertThat(run).succeedsWithin(PATIENCE);
        assertThat(done).containsExactly("preparing", "prepared", "billed", "reported", "started");
    }

    @Test
    void applicationStartsAlthoughABeanOfThePrimaryHangs() {
        CompletableFuture<Void> run = start(primary);
        ManualApplications.advanceUntil(time, () -> done.contains("started"));
        beanStarted.complete(null);

        assertThat(run).succeedsWithin(PATIENCE);
        assertThat(done).doesNotContain("billed");
    }

    @Test
    void applicationStartsWithoutACluster() {
        CompletableFuture<Void> run =
                start(application.withPropertyValues("coordinator.endpoints=127.0.0.1:" + FreePorts.draw()));
        ManualApplications.advanceUntil(time, run::isDone);

        assertThat(run).isCompleted();
        assertThat(done).containsExactly("started");
    }

    private static CompletableFuture<Void> start(ApplicationContextRunner runner) {
        return CompletableFuture.runAsync(
                () -> runner.run(context -> assertThat(context).hasNotFailed()), task -> new Thread(task).start());
    }
}
