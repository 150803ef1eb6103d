package dev.coordinator.spring;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Membership;
import dev.coordinator.client.StandbyReason;
import dev.coordinator.client.internal.ClientTime;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.event.ApplicationEventMulticaster;
import org.springframework.context.event.EventListener;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.FixedDelayTask;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;

/** A standby skips only a call that each instance gets. And the listeners of the lease run while it is held. */
@Timeout(180)
final class CallOriginsTest {

    private final ManualTime time = new ManualTime();
    private final List<String> done = new CopyOnWriteArrayList<>();
    private final ApplicationContextRunner application = ManualApplications.application(time)
            .withPropertyValues("spring.application.name=billing", "coordinator.enabled=false")
            .withBean(Ledger.class);

    static class Ledger {

        @PrimaryOnly
        void book() {
            throw new AssertionError("it ran on a standby");
        }
    }

    @Test
    void callThatAnEventHasLedToIsSkippedAndTheNextOneThrows() {
        application.run(context -> {
            Ledger ledger = onStandby(context);
            context.addApplicationListener(ApplicationListener.forPayload(payload -> {
                ledger.book();
                done.add("skipped");
            }));

            context.publishEvent("prices have changed");

            assertThat(done).containsExactly("skipped");
            assertThatThrownBy(ledger::book).isInstanceOf(NotPrimaryException.class);
        });
    }

    /** Only this instance has such a task. A scheduler's threads may also serve {@code @Async}. */
    @Test
    void taskThatTheApplicationPassesToASchedulerThrows() {
        application.withBean(ThreadPoolTaskScheduler.class).run(context -> {
            Runnable task = onStandby(context)::book;

            Future<?> run = context.getBean(ThreadPoolTaskScheduler.class).schedule(task, Instant.EPOCH);

            assertThat(run).failsWithin(PATIENCE).withThrowableThat().withCauseInstanceOf(NotPrimaryException.class);
        });
    }

    @EnableScheduling
    static class Scheduling {}

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void taskOfASchedulingConfigurerIsSkipped(boolean setsExecutor) {
        CompletableFuture<Ledger> ledger = new CompletableFuture<>();
        Runnable task = () -> {
            ledger.join().book();
            done.add("skipped");
        };
        ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();
        SchedulingConfigurer configurer = tasks -> {
            if (setsExecutor) {
                tasks.setScheduler(executor);
            }
            tasks.addFixedDelayTask(new FixedDelayTask(task, Duration.ofDays(1), Duration.ZERO));
        };
        application
                .withBean(Scheduling.class)
                .withBean(SchedulingConfigurer.class, () -> configurer)
                .withBean(DisposableBean.class, () -> executor::shutdownNow)
                .run(context -> {
                    ledger.complete(onStandby(context));

                    await("the tick").until(() -> done.contains("skipped"));
                });
    }

    @Test
    void registrarReturnsTheSchedulerOfTheApplicationAsItIs() {
        ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
        CompletableFuture<ScheduledTaskRegistrar> registrar = new CompletableFuture<>();
        application
                .withBean(Scheduling.class)
                .withBean(SchedulingConfigurer.class, () -> tasks -> {
                    tasks.setScheduler(scheduler);
                    registrar.complete(tasks);
                })
                .run(context -> assertThat(registrar.join().getScheduler()).isSameAs(scheduler));
    }

    @EnableAsync
    static class Mailer {
        @Async
        @PrimaryOnly
        void send(CompletableFuture<Thread> sent) {
            sent.complete(Thread.currentThread());
        }
    }

    @Test
    void asyncMethodThrowsToItsCallerOnAStandbyUnlessThatIsATick() {
        ManualApplications.application(time)
                .withPropertyValues("spring.application.name=billing")
                .withBean(
                        Coordinator.class,
                        () -> ClientTime.standaloneBuilder(time).connect())
                .withBean(Mailer.class)
                .run(context -> {
                    Mailer mailer = context.getBean(Mailer.class);
                    Membership membership = context.getBean(Membership.class);
                    CompletableFuture<Thread> sent = new CompletableFuture<>();
                    mailer.send(sent);
                    assertThat(sent).succeedsWithin(PATIENCE).isNotEqualTo(Thread.currentThread());

                    membership.unelectable("for the test");
                    ManualApplications.advanceUntil(time, () -> !membership.isPrimary());

                    assertThatThrownBy(() -> mailer.send(sent)).isInstanceOf(NotPrimaryException.class);
                    CallOrigins.runAsTick(() -> mailer.send(sent));
                    ManualApplications.close(context, time);
                });
    }

    @Test
    void asyncMethodThrowsToItsCallerWhileThePrimaryStops() {
        application.withBean(Mailer.class).run(context -> {
            onStandby(context);
            assertThat(context.getBean(Membership.class).isPrimary()).isTrue();

            assertThatThrownBy(() -> context.getBean(Mailer.class).send(new CompletableFuture<>()))
                    .isInstanceOf(NotPrimaryException.class);
        });
    }

    @Test
    void standbyStartsAlthoughItsRunnerCallsAGuardedMethod() {
        try (ConfigurableApplicationContext context = new SpringApplicationBuilder(
                        Ledger.class, CoordinatorAutoConfiguration.class)
                .web(WebApplicationType.NONE)
                .initializers((GenericApplicationContext beans) -> {
                    beans.registerBean(Time.class, () -> time);
                    beans.registerBean(
                            ApplicationRunner.class,
                            () -> arguments -> onStandby(beans).book());
                })
                .run("--spring.application.name=billing", "--coordinator.enabled=false")) {
            assertThatThrownBy(context.getBean(Ledger.class)::book).isInstanceOf(NotPrimaryException.class);
        }
    }

    @Test
    void listenersOfTheLeaseBypassTheExecutorAndTheErrorHandlerOfAMulticaster() {
        SimpleApplicationEventMulticaster multicaster = new SimpleApplicationEventMulticaster();
        multicaster.setTaskExecutor(task -> {});
        multicaster.setErrorHandler(failure -> {});
        multicaster.addApplicationListener(ApplicationListener.forPayload(payload -> {
            if (payload instanceof LeaseLostEvent) {
                throw new IllegalArgumentException("no connection");
            }
        }));
        multicaster.addApplicationListener(ApplicationListener.forPayload(
                payload -> done.add(payload.getClass().getSimpleName())));
        application
                .withBean("applicationEventMulticaster", ApplicationEventMulticaster.class, () -> multicaster)
                .run(context -> {
                    assertThatThrownBy(() -> onStandby(context)).hasRootCauseMessage("no connection");
                    assertThat(done).containsExactly("LeaseGrantedEvent", "LeaseLostEvent");
                    ManualApplications.close(context, time);
                });
    }

    @ParameterizedTest
    @ValueSource(classes = {AsyncStop.class, AsyncStart.class, AsyncInterface.class})
    void asyncListenerOfTheLeaseIsRejected(Class<?> listener) {
        application
                .withUserConfiguration(listener)
                .run(context -> assertThat(context.getStartupFailure()).hasStackTraceContaining("Remove @Async"));
    }

    @Test
    void asyncListenerOfTheGrantMayBeGuarded() {
        application
                .withUserConfiguration(GuardedStart.class)
                .run(context -> assertThat(context).hasNotFailed());
    }

    private static Ledger onStandby(ApplicationContext context) {
        context.getBean(ApplicationMembership.class).onStandby(StandbyReason.STEP_DOWN);
        return context.getBean(Ledger.class);
    }

    @EnableAsync
    static class AsyncStop {
        @Async
        @EventListener
        void stop(LeaseLostEvent event) {}
    }

    @EnableAsync
    @Async
    static class AsyncStart {
        @EventListener(LeaseGrantedEvent.class)
        void start() {}
    }

    @EnableAsync(proxyTargetClass = true)
    static class AsyncInterface implements ApplicationListener<PayloadApplicationEvent<LeaseLostEvent>> {
        @Async
        @Override
        public void onApplicationEvent(PayloadApplicationEvent<LeaseLostEvent> event) {}
    }

    @EnableAsync
    static class GuardedStart {
        @Async
        @PrimaryOnly
        @EventListener(LeaseGrantedEvent.class)
        void start() {}
    }
}
