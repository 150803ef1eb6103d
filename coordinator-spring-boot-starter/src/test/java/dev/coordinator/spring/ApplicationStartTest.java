package dev.coordinator.spring;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Membership;
import dev.coordinator.client.internal.ClientTime;
import dev.coordinator.testing.FreePorts;
import dev.coordinator.testing.ManualTime;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.ConcurrentTaskScheduler;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.standin.StandInListenerEndpointRegistry;

/** The order of a start: the role, the listeners of the refresh, the beans and listeners of the primary, the first calls. */
@Timeout(180)
final class ApplicationStartTest {

    private final ManualTime time = new ManualTime();
    private final List<String> done = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> beanStarted = new CompletableFuture<>();
    private final ApplicationContextRunner quiet = ManualApplications.application(time)
            .withPropertyValues("spring.application.name=billing")
            .withBean(Jobs.class);
    private final ApplicationContextRunner application = quiet.withInitializer(onRefresh(context -> {
        context.getBean(Jobs.class).bill(done);
        context.getBean(Jobs.class).report(done);
        done.add("started");
    }));
    private final ApplicationContextRunner primary = application
            .withBean(Coordinator.class, () -> ClientTime.standalone(time))
            .withBean(PrimaryLifecycle.class, () -> bean(beanStarted::join));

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

    @EnableScheduling
    static class PlainJobs {

        final CompletableFuture<Boolean> daily = new CompletableFuture<>();
        final CompletableFuture<Boolean> once = new CompletableFuture<>();
        private volatile boolean isPrimary;

        @EventListener(LeaseGrantedEvent.class)
        void granted() {
            isPrimary = true;
        }

        @Scheduled(fixedDelay = 86_400_000)
        void runDaily() {
            daily.complete(isPrimary);
        }

        @Scheduled(initialDelay = 0)
        void runOnce() {
            once.complete(isPrimary);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void scheduledMethodWithoutAGuardFollowsTheListenersOfTheGrant(boolean isEnabled) {
        PlainJobs jobs = new PlainJobs();
        quiet.withBean(Coordinator.class, () -> ClientTime.standalone(time))
                .withPropertyValues("coordinator.enabled=" + isEnabled)
                .withBean(PlainJobs.class, () -> jobs)
                .run(context -> {
                    assertThat(jobs.daily).succeedsWithin(PATIENCE).isEqualTo(true);
                    assertThat(jobs.once).succeedsWithin(PATIENCE).isEqualTo(true);
                });
    }

    @Test
    void listenerOfTheRefreshCanWaitForTheScheduler() {
        PlainJobs jobs = new PlainJobs();
        CompletableFuture<Void> run = start(quiet.withBean(Coordinator.class, () -> ClientTime.standalone(time))
                .withBean(PlainJobs.class, () -> jobs)
                .withBean(WaitingListener.class, () -> new WaitingListener(jobs.daily)));

        ManualApplications.advanceUntil(time, run::isDone);

        assertThat(run).isCompleted();
    }

    @Test
    void slowListenerOfTheRefreshLeavesTheBeansTheirTimeBeforeTheScheduler() {
        PlainJobs jobs = new PlainJobs();
        ManualApplications.withScheduler(quiet, time)
                .withBean(Coordinator.class, () -> ClientTime.standalone(time))
                .withBean(PlainJobs.class, () -> jobs)
                .withBean(PrimaryLifecycle.class, () -> bean(beanStarted::join))
                .withBean(
                        RefreshAction.class,
                        () -> new RefreshAction(() -> {
                            time.advance(ContextRefresh.LIMIT.plusSeconds(1));
                            time.awaitSchedulers();
                            beanStarted.complete(null);
                        }))
                .run(context -> assertThat(jobs.daily).succeedsWithin(PATIENCE).isEqualTo(true));
    }

    @Test
    void applicationFindsItsOwnSchedulerInTheRegistrar() {
        CompletableFuture<ScheduledTaskRegistrar> registrar = new CompletableFuture<>();
        CompletableFuture<TaskScheduler> found = new CompletableFuture<>();
        ManualApplications.withScheduler(quiet, time)
                .withBean(Coordinator.class, () -> ClientTime.standalone(time))
                .withBean(PlainJobs.class, PlainJobs::new)
                .withBean("configurer", SchedulingConfigurer.class, () -> registrar::complete)
                .withBean(
                        RefreshAction.class,
                        () -> new RefreshAction(
                                () -> found.complete(registrar.join().getScheduler())))
                .run(context -> assertThat(found).succeedsWithin(PATIENCE).isInstanceOf(ConcurrentTaskScheduler.class));
    }

    /** Spring calls it after it has started its scheduler. */
    record RefreshAction(Runnable action) {

        @EventListener(ContextRefreshedEvent.class)
        void refreshed() {
            action.run();
        }
    }

    record WaitingListener(CompletableFuture<?> awaited) {

        @EventListener(ContextRefreshedEvent.class)
        void refreshed() {
            awaited.join();
        }
    }

    @Test
    void applicationStartsAlthoughABeanOfThePrimaryHangs() {
        CompletableFuture<Void> run = start(primary);
        ManualApplications.advanceUntil(time, () -> done.contains("started"));
        beanStarted.complete(null);

        assertThat(run).succeedsWithin(PATIENCE);
        assertThat(done).doesNotContain("billed");
    }

    /** Its nodes may be starting too. */
    @Test
    void callWaitsForAMissingClusterForALimitedTime() {
        CompletableFuture<Void> run = start(application.withPropertyValues(missingCluster()));
        ManualApplications.advanceUntil(time, run::isDone);

        assertThat(run).isCompleted();
        assertThat(done).containsExactly("started");
    }

    @Test
    void neitherStartNorRestartWaitsForAMissingCluster() {
        quiet.withPropertyValues(missingCluster()).run(context -> {
            context.stop();
            context.start();
            context.getBean(Jobs.class).bill(done);
        });

        assertThat(done).isEmpty();
    }

    @Test
    void restartWaitsForAClusterThatHasResponded() {
        quiet.withBean(Coordinator.class, () -> ClientTime.standalone(time))
                .withBean(PrimaryLifecycle.class, () -> bean(() -> done.add("bean")))
                .run(context -> {
                    context.stop();
                    context.start();

                    assertThat(done).containsExactly("bean", "bean");
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void beansFollowTheListenersOfTheRefreshAndPrecedeACallOfAnotherThread(boolean hasCluster) {
        CompletableFuture<Void> called = new CompletableFuture<>();
        quiet.withPropertyValues("coordinator.enabled=" + hasCluster)
                .withBean(Coordinator.class, () -> ClientTime.standalone(time))
                .withBean(PrimaryLifecycle.class, () -> bean(() -> done.add("bean")))
                .withInitializer(onRefresh(context -> {
                    Thread scheduler = new Thread(() -> {
                        context.getBean(Jobs.class).report(done);
                        called.complete(null);
                    });
                    scheduler.start();
                    EarlyCallsTest.awaitIn(scheduler, "awaitPreparation");
                    done.add("refreshed");
                }))
                .run(context -> assertThat(called).succeedsWithin(PATIENCE));

        assertThat(done).containsExactly("refreshed", "bean", "reported");
    }

    @Test
    void lazyListenerOfTheRefreshPrecedesTheBeans() {
        quiet.withPropertyValues("coordinator.enabled=false")
                .withBean(PrimaryLifecycle.class, () -> bean(() -> done.add("bean")))
                .withBean(RefreshListener.class, RefreshListener::new, listener -> listener.setLazyInit(true))
                .run(context -> assertThat(done).containsExactly("refreshed", "bean"));
    }

    @ParameterizedTest
    @CsvSource({"bean, true", "bean, false", "helper, true", "grantListener, true"})
    void listenerOfTheRefreshFollowsTheWorkThatItUses(String dependency, boolean hasCluster) {
        quiet.withPropertyValues("coordinator.enabled=" + hasCluster)
                .withBean(Coordinator.class, () -> ClientTime.standalone(time))
                .withBean("bean", PrimaryLifecycle.class, () -> bean(() -> done.add("bean")))
                .withBean("helper", Object.class, Object::new, helper -> helper.setDependsOn("bean"))
                .withBean("grantListener", GrantAction.class, () -> new GrantAction(() -> done.add("granted")))
                .withBean(RefreshListener.class, RefreshListener::new, listener -> listener.setDependsOn(dependency))
                .run(context -> assertThat(done).containsExactly("bean", "granted", "refreshed"));
    }

    @Test
    void listenerOfTheRefreshMayBeALambdaExpression() {
        quiet.withPropertyValues("coordinator.enabled=false")
                .withBean(PrimaryLifecycle.class, () -> bean(() -> done.add("bean")))
                .withBean(LambdaListener.class, () -> new LambdaListener(done))
                .run(context -> assertThat(done).containsExactly("bean", "refreshed"));
    }

    record LambdaListener(List<String> done) {

        @Bean
        ApplicationListener<ContextRefreshedEvent> listener(PrimaryLifecycle unusedBean) {
            return event -> done.add("refreshed");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void jobInAListenerOfTheRefreshFindsTheBeansStartedAndTheRegistriesReady(boolean hasCluster) {
        StandInListenerEndpointRegistry registry = new StandInListenerEndpointRegistry();
        quiet.withPropertyValues("coordinator.enabled=" + hasCluster)
                .withBean(Coordinator.class, () -> ClientTime.standalone(time))
                .withBean(StandInListenerEndpointRegistry.class, () -> registry)
                .withBean(PrimaryLifecycle.class, () -> bean(() -> done.add("ready " + registry.startsAllListeners())))
                .withInitializer(onRefresh(context -> assertThatNoException()
                        .isThrownBy(() -> context.getBean(Membership.class).runIfPrimary(epoch -> done.add("job")))))
                .run(context -> assertThat(done).containsExactly("ready true", "job"));
    }

    /** A listener of the refresh may register a listener without auto-start, which a ready registry would start. */
    @Test
    void registryOfAStandbyGetsTheEventOnlyInItsTurn() {
        StandInListenerEndpointRegistry registry = new StandInListenerEndpointRegistry();
        quiet.withPropertyValues(missingCluster())
                .withBean(StandInListenerEndpointRegistry.class, () -> registry)
                .withBean(PrimaryLifecycle.class, () -> bean(() -> done.add("bean")))
                .withInitializer(onRefresh(context -> done.add("ready " + registry.startsAllListeners())))
                .run(context -> assertThat(done).containsExactly("ready false"));
    }

    @Test
    void listenerOfSpringThatUsesABeanDoesNotWaitForAMissingCluster() {
        quiet.withPropertyValues(missingCluster())
                .withBean("bean", PrimaryLifecycle.class, () -> bean(() -> {}))
                .withBean(
                        StandInListenerEndpointRegistry.class,
                        StandInListenerEndpointRegistry::new,
                        registry -> registry.setDependsOn("bean"))
                .run(context -> assertThat(context).hasNotFailed());
    }

    record GrantAction(Runnable action) {

        @EventListener
        void granted(LeaseGrantedEvent event) {
            action.run();
        }
    }

    @Test
    void listenerOfTheRefreshThatAsksForTheRoleStillPrecedesTheBeans() {
        quiet.withBean(Coordinator.class, () -> ClientTime.standalone(time))
                .withBean(PrimaryLifecycle.class, () -> bean(() -> done.add("bean")))
                .withInitializer(onRefresh(context ->
                        done.add("primary " + context.getBean(Membership.class).isPrimary())))
                .run(context -> assertThat(done).containsExactly("primary true", "bean"));
    }

    private final class RefreshListener implements ApplicationListener<ContextRefreshedEvent> {

        @Override
        public void onApplicationEvent(ContextRefreshedEvent event) {
            done.add("refreshed");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void listenerOfTheRefreshCanWaitForTheBeans(boolean hasCluster) {
        CompletableFuture<Void> run = start(quiet.withPropertyValues("coordinator.enabled=" + hasCluster)
                .withBean(Coordinator.class, () -> ClientTime.standalone(time))
                .withBean(PrimaryLifecycle.class, () -> bean(() -> beanStarted.complete(null)))
                .withInitializer(onRefresh(context -> {
                    done.add("listening");
                    beanStarted.join();
                })));
        await().until(() -> done.contains("listening"));
        assertThat(beanStarted).isNotDone();
        time.advance(ContextRefresh.LIMIT);

        assertThat(run).succeedsWithin(PATIENCE);
    }

    /** Spring starts the membership before a component that depends on it, whatever their phases are. */
    @Test
    void componentOfAnEarlyPhaseCanWaitForTheBeans() {
        CompletableFuture<Void> run = start(quiet.withPropertyValues("coordinator.enabled=false")
                .withBean(PrimaryLifecycle.class, () -> bean(() -> beanStarted.complete(null)))
                .withBean(
                        "early",
                        Component.class,
                        () -> new Component(0, beanStarted::join),
                        early -> early.setDependsOn("coordinatorApplicationMembership")));
        ManualApplications.advanceUntil(time, run::isDone);

        assertThat(run).isCompleted();
    }

    @ParameterizedTest
    @CsvSource({"registry, false", "helper, false", "registry, true"})
    void beanStopsBeforeAComponentThatItUses(String dependency, boolean isLazy) {
        quiet.withPropertyValues("coordinator.enabled=false")
                .withBean("registry", Component.class, () -> new Component(Integer.MAX_VALUE, () -> {}))
                .withBean("helper", Object.class, Object::new, helper -> helper.setDependsOn("registry"))
                .withBean("first", PrimaryLifecycle.class, () -> bean(() -> {}))
                .withBean(
                        "consumer",
                        PrimaryLifecycle.class,
                        () -> new PrimaryLifecycle() {
                            @Override
                            public void start(Epoch epoch) {}

                            @Override
                            public void stop() {
                                done.add("bean stopped");
                            }
                        },
                        consumer -> {
                            consumer.setDependsOn(dependency);
                            consumer.setLazyInit(isLazy);
                        })
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(done).containsExactly("bean stopped", "component stopped");
    }

    /** Through {@link CurrentEpoch}, a bean depends on the pools. They must still start after the membership. */
    @Test
    void restartWaitsForABeanThatUsesTheEpoch() {
        quiet.withBean(Coordinator.class, () -> ClientTime.standalone(time))
                .withBean(
                        "consumer",
                        PrimaryLifecycle.class,
                        () -> bean(() -> done.add("bean")),
                        consumer -> consumer.setDependsOn("currentEpoch"))
                .run(context -> {
                    context.stop();
                    context.start();
                    context.getBean(Jobs.class).report(done);

                    assertThat(done).containsExactly("bean", "bean", "reported");
                });
    }

    private final class Component implements SmartLifecycle {

        private final int phase;
        private final Runnable onStart;
        private boolean isRunning;

        Component(int phase, Runnable onStart) {
            this.phase = phase;
            this.onStart = onStart;
        }

        @Override
        public int getPhase() {
            return phase;
        }

        @Override
        public void start() {
            onStart.run();
            isRunning = true;
        }

        @Override
        public void stop() {
            isRunning = false;
            done.add("component stopped");
        }

        @Override
        public boolean isRunning() {
            return isRunning;
        }
    }

    @Test
    void onlyARunAfterAnInitialDelayStopsWaitingForAListenerOfTheGrant() {
        ApplicationContextRunner scheduling = ManualApplications.withScheduler(quiet, time)
                .withBean(Coordinator.class, () -> ClientTime.standalone(time))
                .withBean(DailyJob.class, () -> new DailyJob(done))
                .withBean(
                        ApplicationListener.class,
                        () -> ApplicationListener.forPayload(event -> {
                            if (event instanceof LeaseGrantedEvent) {
                                done.add("preparing");
                                beanStarted.join();
                                done.add("prepared");
                            }
                        }));
        long start = time.nanoTime();
        CompletableFuture<Void> run = CompletableFuture.runAsync(
                () -> scheduling.run(context -> await().until(() -> done.contains("daily"))),
                task -> new Thread(task).start());
        await().until(() -> done.contains("preparing"));
        ManualApplications.advanceUntil(time, () -> done.contains("delayed"));
        time.awaitSchedulers();
        beanStarted.complete(null);

        assertThat(time.since(start)).isGreaterThanOrEqualTo(ApplicationMembership.MAX_LISTENER_WAIT);
        assertThat(run).succeedsWithin(PATIENCE);
        assertThat(done).containsExactly("preparing", "delayed", "prepared", "daily");
    }

    @EnableScheduling
    static class DailyJob {

        private final List<String> done;

        DailyJob(List<String> done) {
            this.done = done;
        }

        @PrimaryOnly
        @Scheduled(fixedDelay = 1, timeUnit = TimeUnit.DAYS)
        void run() {
            done.add("daily");
        }

        @PrimaryOnly
        @Scheduled(initialDelay = 8, fixedDelay = 86_400, timeUnit = TimeUnit.SECONDS)
        void runLater() {
            done.add("delayed");
        }
    }

    private static String missingCluster() {
        return "coordinator.endpoints=127.0.0.1:" + FreePorts.draw();
    }

    private static PrimaryLifecycle bean(Runnable start) {
        return new PrimaryLifecycle() {
            @Override
            public void start(Epoch epoch) {
                start.run();
            }

            @Override
            public void stop() {}
        };
    }

    private static ApplicationContextInitializer<ConfigurableApplicationContext> onRefresh(
            Consumer<ApplicationContext> listener) {
        return context -> context.addApplicationListener(event -> {
            if (event instanceof ContextRefreshedEvent) {
                listener.accept(context);
            }
        });
    }

    private static CompletableFuture<Void> start(ApplicationContextRunner runner) {
        return CompletableFuture.runAsync(
                () -> runner.run(context -> assertThat(context).hasNotFailed()), task -> new Thread(task).start());
    }
}
