package dev.coordinator.spring;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Membership;
import dev.coordinator.client.internal.ClientTime;
import dev.coordinator.testing.FreePorts;
import dev.coordinator.testing.ManualTime;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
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
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.web.bind.annotation.GetMapping;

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

    static class Jobs {

        @PrimaryOnly
        void bill(List<String> done) {
            done.add("billed");
        }

        @PrimaryOnly
        void run(Runnable work) {
            work.run();
        }

        @GetMapping("/orders")
        @PrimaryOnly
        void respond(Runnable work) {
            work.run();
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

    @EnableScheduling
    static class PlainJobs {

        final CompletableFuture<Void> daily = new CompletableFuture<>();

        @Scheduled(fixedDelay = 86_400_000)
        void runDaily() {
            daily.complete(null);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @ExtendWith(OutputCaptureExtension.class)
    void callOfAListenerOfTheRefreshRunsBeforeTheBeansWithAWarning(boolean hasCluster, CapturedOutput output) {
        application
                .withPropertyValues("coordinator.enabled=" + hasCluster)
                .withBean(
                        Coordinator.class,
                        () -> ClientTime.standaloneBuilder(time).connect())
                .withBean(PrimaryLifecycle.class, () -> bean(() -> done.add("bean")))
                .run(context -> assertThat(done).containsExactly("billed", "reported", "started", "bean"));

        assertThat(output).contains("Jobs.bill() runs before the PrimaryLifecycle beans have started");
    }

    @Test
    void applicationStartsAlthoughABeanOfThePrimaryHangs() {
        CompletableFuture<Void> run = CompletableFuture.runAsync(
                () -> quiet.withBean(
                                Coordinator.class,
                                () -> ClientTime.standaloneBuilder(time).connect())
                        .withBean(PrimaryLifecycle.class, () -> bean(beanStarted::join))
                        .run(context -> beanStarted.complete(null)),
                task -> new Thread(task).start());

        ManualApplications.advanceUntil(time, beanStarted::isDone);

        assertThat(run).succeedsWithin(PATIENCE);
    }

    /** Its nodes may be starting too. */
    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void startWaitsForAMissingClusterForALimitedTime(CapturedOutput output) {
        long begin = time.nanoTime();
        CompletableFuture<Void> run = start(application
                .withPropertyValues(missingCluster())
                .withInitializer(onRefresh(
                        context -> assertThat(time.since(begin)).isGreaterThanOrEqualTo(ApplicationStart.STEP_LIMIT))));
        ManualApplications.advanceUntil(time, run::isDone);

        assertThat(run).isCompleted();
        assertThat(done).containsExactly("started");
        assertThat(output).contains("set coordinator.enabled=false");
    }

    @Test
    void callBeforeTheJoinThrowsOnTheStartingThread() {
        quiet.withPropertyValues("coordinator.enabled=false")
                .withInitializer(atPhaseZero(jobs -> jobs.bill(done)))
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .isInstanceOf(NotPrimaryException.class)
                        .hasMessageContaining("only at the end of its start"));
    }

    @Test
    void requestWaitsForTheBeansButNotForAnEarlierRequest() {
        quiet.withPropertyValues("coordinator.enabled=false")
                .withBean(PrimaryLifecycle.class, () -> bean(() -> done.add("bean")))
                .withInitializer(atPhaseZero(jobs -> awaitWaiting(() -> jobs.respond(() -> {
                    done.add("long");
                    beanStarted.join();
                }))))
                .run(context -> {
                    await().until(() -> done.contains("long"));

                    context.getBean(Jobs.class).respond(() -> done.add("short"));

                    assertThat(done).containsExactly("bean", "long", "short");
                    beanStarted.complete(null);
                });
    }

    /** Makes the call on a new thread, and returns when it waits for its turn. */
    private static void awaitWaiting(Runnable call) {
        Thread thread = new Thread(call);
        thread.start();
        await().until(() -> isWaiting(thread));
    }

    private static boolean isWaiting(Thread thread) {
        return Stream.of(thread.getStackTrace())
                .anyMatch(frame -> frame.getMethodName().equals("waitOn"));
    }

    private ApplicationContextInitializer<ConfigurableApplicationContext> atPhaseZero(Consumer<Jobs> action) {
        return context -> context.getBeanFactory()
                .registerSingleton("early", new Component(0, () -> action.accept(context.getBean(Jobs.class))));
    }

    @Test
    void listenerOfTheRefreshCanWaitForTheScheduler() {
        PlainJobs jobs = new PlainJobs();
        CompletableFuture<Void> run = start(quiet.withBean(
                        Coordinator.class,
                        () -> ClientTime.standaloneBuilder(time).connect())
                .withBean(PlainJobs.class, () -> jobs)
                .withBean(WaitingListener.class, () -> new WaitingListener(jobs.daily)));

        ManualApplications.advanceUntil(time, run::isDone);

        assertThat(run).isCompleted();
    }

    record WaitingListener(CompletableFuture<?> awaited) {

        @EventListener(ContextRefreshedEvent.class)
        void refreshed() {
            awaited.join();
        }
    }

    @Test
    void restartWaitsForAClusterThatHasResponded() {
        quiet.withBean(
                        Coordinator.class,
                        () -> ClientTime.standaloneBuilder(time).connect())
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
                .withBean(
                        Coordinator.class,
                        () -> ClientTime.standaloneBuilder(time).connect())
                .withBean(PrimaryLifecycle.class, () -> bean(() -> done.add("bean")))
                .withInitializer(onRefresh(context -> {
                    awaitWaiting(() -> {
                        context.getBean(Jobs.class).report(done);
                        called.complete(null);
                    });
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
    void orderDoesNotDependOnWhatIsInjected(String dependency, boolean hasCluster) {
        quiet.withPropertyValues("coordinator.enabled=" + hasCluster)
                .withBean(
                        Coordinator.class,
                        () -> ClientTime.standaloneBuilder(time).connect())
                .withBean("bean", PrimaryLifecycle.class, () -> bean(() -> done.add("bean")))
                .withBean("helper", Object.class, Object::new, helper -> helper.setDependsOn("bean"))
                .withBean("grantListener", GrantAction.class, () -> new GrantAction(() -> done.add("granted")))
                .withBean(RefreshListener.class, RefreshListener::new, listener -> listener.setDependsOn(dependency))
                .run(context -> assertThat(done).containsExactly("refreshed", "bean", "granted"));
    }

    record GrantAction(Runnable action) {

        @EventListener
        void granted(LeaseGrantedEvent event) {
            action.run();
        }
    }

    @Test
    void listenerOfTheRefreshThatAsksForTheRoleStillPrecedesTheBeans() {
        quiet.withBean(
                        Coordinator.class,
                        () -> ClientTime.standaloneBuilder(time).connect())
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
                .withBean(
                        Coordinator.class,
                        () -> ClientTime.standaloneBuilder(time).connect())
                .withBean(PrimaryLifecycle.class, () -> bean(() -> beanStarted.complete(null)))
                .withInitializer(onRefresh(context -> {
                    done.add("listening");
                    beanStarted.join();
                })));
        await().until(() -> done.contains("listening"));
        assertThat(beanStarted).isNotDone();
        ManualApplications.advanceUntil(time, beanStarted::isDone);

        assertThat(run).succeedsWithin(PATIENCE);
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
        quiet.withBean(
                        Coordinator.class,
                        () -> ClientTime.standaloneBuilder(time).connect())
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
    void firstRunsWaitForAListenerOfTheGrantForALimitedTime() {
        ApplicationContextRunner scheduling = ManualApplications.withScheduler(quiet, time)
                .withBean(
                        Coordinator.class,
                        () -> ClientTime.standaloneBuilder(time).connect())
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
                () -> scheduling.run(context -> await().until(() -> done.contains("prepared"))),
                task -> new Thread(task).start());
        await().until(() -> done.contains("preparing"));
        ManualApplications.advanceUntil(time, () -> done.containsAll(List.of("daily", "delayed")));
        time.awaitSchedulers();
        beanStarted.complete(null);

        assertThat(time.since(start)).isGreaterThanOrEqualTo(ApplicationTerm.MAX_LISTENER_WAIT);
        assertThat(run).succeedsWithin(PATIENCE);
        assertThat(done).startsWith("preparing").endsWith("prepared").hasSize(4);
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
