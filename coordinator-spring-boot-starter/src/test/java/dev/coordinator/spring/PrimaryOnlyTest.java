package dev.coordinator.spring;

import static dev.coordinator.spring.ManualApplications.advanceUntil;
import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.coordinator.application.Job;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Membership;
import dev.coordinator.client.StandbyReason;
import dev.coordinator.testing.FullTier;
import dev.coordinator.testing.ManualTime;
import jakarta.annotation.PostConstruct;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.messaging.handler.annotation.MessageMapping;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.config.TaskManagementConfigUtils;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;

/** What runs on the primary, and how it stops. The test gives and takes the lease by the calls that the client makes. */
@Timeout(180)
final class PrimaryOnlyTest {

    private static final Epoch FIRST = new Epoch(1);

    /** With few processors, the common pool has only one thread. */
    private final ExecutorService threads = Executors.newCachedThreadPool();

    @AfterEach
    void endThreads() {
        threads.shutdownNow();
    }

    private final ManualTime time = new ManualTime();
    private final ApplicationContextRunner application = ManualApplications.application(time)
            .withPropertyValues("spring.application.name=billing", "coordinator.enabled=false");

    @Test
    void methodRunsOnThePrimaryInItsEpoch() {
        run(Jobs.class, context -> {
            context.getBean(Jobs.class).write("a");
            assertThat(context.getBean(Jobs.class).count()).isEqualTo(1);
            assertThat(context.getBean(Jobs.class).done()).containsExactly("a 1");
        });
    }

    /** So a developer's epoch can't lock the real primary out, and tests need no PostgreSQL. */
    @Test
    void fencedMethodClaimsNoDatabaseWithoutACluster() {
        run(
                Fenced.class,
                context -> assertThat(context.getBean(Fenced.class).book()).isEqualTo("booked"));
    }

    static class Fenced {
        @PrimaryOnly(fenced = true)
        String book() {
            return "booked";
        }
    }

    @Test
    void standbyRejectsACall() {
        run(Jobs.class, context -> {
            lose(context);
            assertThatThrownBy(() -> context.getBean(Jobs.class).write("a")).isInstanceOf(NotPrimaryException.class);
            assertThat(context.getBean(Jobs.class).done()).isEmpty();
            assertThatThrownBy(context.getBean(Jobs.class)::count)
                    .isInstanceOf(NotPrimaryException.class)
                    .hasMessageContaining("Jobs.count()");

            context.getBean(JobPools.class).application().onPrimary(FIRST);
            context.getBean(Jobs.class).write("b");
            assertThat(context.getBean(Jobs.class).done()).containsExactly("b 1");
        });
    }

    @Test
    void thereIsNoEpochOutsideOfSuchAMethod() {
        run(
                Jobs.class,
                context -> assertThatThrownBy(context.getBean(CurrentEpoch.class)::number)
                        .isInstanceOf(IllegalStateException.class)
                        .hasMessageContaining("no @PrimaryOnly method runs in this thread"));
    }

    @Test
    void leaseIsReleasedOnlyAfterTheMethodHasFinished() {
        run(Jobs.class, context -> {
            Jobs jobs = context.getBean(Jobs.class);
            CompletableFuture<Void> work = CompletableFuture.runAsync(jobs::work, threads);
            await().until(() -> jobs.done().contains("begin"));

            CompletableFuture<Void> stop =
                    CompletableFuture.runAsync(((ConfigurableApplicationContext) context)::stop, threads);
            awaitRejection(jobs);
            assertThat(stop).isNotDone();
            jobs.end();

            await().until(stop::isDone);
            await().until(work::isDone);
            assertThat(jobs.done()).containsExactly("begin", "end, interrupted: false");
        });
    }

    /** Spring's scheduler stops at the same time. */
    @Test
    void scheduledMethodMayFinishWhenTheApplicationStops() {
        application
                .withConfiguration(AutoConfigurations.of(TaskSchedulingAutoConfiguration.class))
                .withUserConfiguration(ScheduledJobs.class)
                .run(context -> {
                    ScheduledJobs jobs = context.getBean(ScheduledJobs.class);
                    await().until(() -> jobs.done().contains("begin"));
                    CompletableFuture<Void> stop =
                            CompletableFuture.runAsync(context.getSourceApplicationContext()::close, threads);
                    awaitRejection(jobs);
                    assertThat(stop).isNotDone();
                    jobs.end();
                    await().until(stop::isDone);
                    assertThat(jobs.done()).containsExactly("begin", "end, interrupted: false");
                });
    }

    @Test
    void scheduledMethodReceivesItsEpoch() {
        ManualApplications.withScheduler(application, time)
                .withUserConfiguration(ScheduledJobWithEpoch.class)
                .run(context -> {
                    JobWithEpoch job = context.getBean(JobWithEpoch.class);
                    advanceUntil(time, () -> job.epochs().contains(FIRST));
                    assertThat(job.epochs()).containsOnly(FIRST);
                });
    }

    /** Then Spring rejects the parameter, and says so. */
    @Test
    void processorOfAnotherLibraryIsKept() {
        application
                .withUserConfiguration(OtherProcessor.class, JobWithEpoch.class)
                .run(context -> assertThat(context.getStartupFailure())
                        .hasStackTraceContaining("Only no-arg methods may be annotated with @Scheduled"));
    }

    /** Otherwise the next primary could write before the commit of this one. */
    @Test
    void transactionCommitsWithinTheRun() {
        run(Transactions.class, context -> {
            context.getBean(TransactionalJob.class).run();
            assertThat(context.getBean(Transactions.class).done()).containsExactly("begin 1", "commit 1");
        });
    }

    @Test
    void scheduledAndAsyncMethodsAreIncluded() {
        ManualApplications.withScheduler(application, time)
                .withUserConfiguration(Background.class)
                .run(context -> {
                    Background background = context.getBean(Background.class);
                    advanceUntil(time, () -> background.done().contains("scheduled 1"));
                    assertThat(background.compute().join()).isEqualTo(1);

                    lose(context);
                    background.done().clear();
                    int before = background.ticks().size();
                    advanceUntil(time, () -> background.ticks().size() > before + 5);
                    assertThat(background.done()).isEmpty();
                    assertThatThrownBy(background.compute()::join).hasCauseInstanceOf(NotPrimaryException.class);
                });
    }

    @Test
    void leaseIsReleasedOnlyAfterAnAsyncResultIsComplete() {
        run(Pending.class, context -> {
            Pending pending = context.getBean(Pending.class);
            CompletableFuture<String> result = pending.run();
            await().until(pending::hasBegun);

            CompletableFuture<Void> stop = CompletableFuture.runAsync(() -> lose(context), threads);
            assertKeepsWaiting(stop);
            pending.complete("answer");

            await().until(stop::isDone);
            assertThat(result.join()).isEqualTo("answer");
        });
    }

    @Test
    void asyncOnTheClassPermitsAFuture() {
        application
                .withUserConfiguration(Pending.class, AsyncClass.class)
                .run(context -> assertThat(context.getBean(AsyncClass.class).run())
                        .succeedsWithin(PATIENCE)
                        .isEqualTo("answer"));
    }

    @Test
    void beansOfThePrimaryStartInOrderAndStopInReverse() {
        run(Consumers.class, context -> {
            List<String> done = context.getBean(Consumers.class).done();
            assertThat(done).containsExactly("start first 1", "start second 1", "granted 1");

            done.clear();
            lose(context);
            assertThat(done).containsExactly("stop second", "stop first", "lost 1 STEP_DOWN");
        });
    }

    @Test
    void listenersOfTheGrantCanUseOtherThreads() {
        run(
                JobAtGrant.class,
                context -> assertThat(context.getBean(JobAtGrant.class).done()).containsExactly("granted 1"));
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void instanceWithoutClusterStaysPrimaryIfItCannotStart(CapturedOutput output) {
        run(BrokenConsumer.class, context -> {
            assertThat(context.getBean(Membership.class).isPrimary()).isTrue();
            assertThat(output).contains("but stays primary").doesNotContain("releasing");
        });
    }

    /** Java ends the process only when another thread has closed the application. */
    @Test
    @FullTier("starts another JVM")
    void methodCanEndTheProcess() throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        EndingApplication.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            assertThat(process.waitFor(2 * PATIENCE.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            assertThat(process.exitValue()).isEqualTo(7);
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    /** Tests pause cached contexts, for example. */
    @Test
    void contextCanBeStoppedAndStartedAgain() {
        application.withUserConfiguration(Consumers.class).run(context -> {
            context.getSourceApplicationContext().stop();
            List<String> done = context.getBean(Consumers.class).done();
            done.clear();
            context.getSourceApplicationContext().start();
            assertThat(done).containsExactly("start first 2", "start second 2", "granted 2");
        });
    }

    @Test
    void closingTheContextStopsThem() {
        List<List<String>> seen = new CopyOnWriteArrayList<>();
        run(Consumers.class, context -> {
            seen.add(context.getBean(Consumers.class).done());
        });
        assertThat(seen.get(0)).endsWith("stop second", "stop first", "lost 1 CLOSED");
    }

    @ParameterizedTest
    @ValueSource(classes = {PrivateMethod.class, FinalMethod.class, StaticMethod.class, MethodOfAnotherPackage.class})
    void methodThatSpringCannotInterceptIsRejected(Class<?> bean) {
        application
                .withUserConfiguration(bean)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContaining("@PrimaryOnly can't be used on")
                        .hasMessageContaining("can't intercept"));
    }

    @ParameterizedTest
    @CsvSource({
        "InitMethod, init or destroy method",
        "ReadyListener, Spring calls it only once",
        "Runner, Spring calls it only once"
    })
    void methodThatSpringCallsInAnotherWayIsRejected(String bean, String problem) throws ClassNotFoundException {
        application
                .withUserConfiguration(Class.forName(PrimaryOnlyTest.class.getName() + "$" + bean))
                .run(context -> assertThat(context).getFailure().rootCause().hasMessageContaining(problem));
    }

    @Test
    void listenerThatWouldDiscardMessagesIsRejected() {
        application
                .withUserConfiguration(Messages.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContaining("a standby would discard the messages"));
    }

    @Test
    void methodThatReturnsBeforeItsWorkEndsIsRejected() {
        application
                .withUserConfiguration(Futures.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContaining("it returns before its work has ended"));
    }

    /** Spring creates such a bean before it can wrap any, and only logs a warning. */
    @Test
    void beanThatIsCreatedTooEarlyIsRejected() {
        application
                .withUserConfiguration(EarlyJobs.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContaining("@PrimaryOnly has no effect in the bean 'jobs'"));
    }

    @Test
    void asyncMethodIsRejectedIfItWouldReturnWithinTheRun() {
        application
                .withUserConfiguration(EarlyAsync.class, AsyncJob.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContaining("AsyncJob.run()")
                        .hasMessageContaining("order in @EnableAsync"));
        application
                .withUserConfiguration(EarlyAsync.class, AsyncBesideJob.class)
                .run(context -> assertThat(context).hasNotFailed());
    }

    /** As tests of Spring applications do with {@code @MockitoBean}. */
    @Test
    void mockNeedsNoWrapping() {
        application
                .withInitializer(context -> context.addBeanFactoryPostProcessor(
                        factory -> factory.registerSingleton("job", new TransactionalJob())))
                .withBean("job", TransactionalJob.class)
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void membershipCanBeInjected() {
        run(Jobs.class, context -> {
            Membership membership = context.getBean(Membership.class);
            assertThat(membership.isPrimary()).isTrue();
            assertThat(membership.member().pool()).isEqualTo("billing");
        });
    }

    private void run(Class<?> beans, Consumer<ApplicationContext> test) {
        application.withUserConfiguration(beans).run(context -> {
            assertThat(context).hasNotFailed();
            test.accept(context);
        });
    }

    /** Calls are rejected as soon as the stop has begun. */
    private static void awaitRejection(Jobs jobs) {
        await().untilAsserted(() -> assertThatThrownBy(jobs::count).isInstanceOf(NotPrimaryException.class));
    }

    private void assertKeepsWaiting(CompletableFuture<Void> stop) {
        for (int check = 0; check < 3; check++) {
            time.awaitTimer(Waits.CHECK_INTERVAL);
            time.advance(Waits.CHECK_INTERVAL);
        }
        time.awaitTimer(Waits.CHECK_INTERVAL);
        assertThat(stop).isNotDone();
    }

    private static void lose(ApplicationContext context) {
        context.getBean(JobPools.class).application().onStandby(StandbyReason.STEP_DOWN);
    }

    static class Jobs {
        private final List<String> done = new CopyOnWriteArrayList<>();
        private final CountDownLatch mayEnd = new CountDownLatch(1);
        private final CurrentEpoch epoch;

        Jobs(CurrentEpoch epoch) {
            this.epoch = epoch;
        }

        List<String> done() {
            return done;
        }

        void end() {
            mayEnd.countDown();
        }

        @PrimaryOnly
        void write(String text) {
            done.add(text + " " + epoch.number());
        }

        @PrimaryOnly
        int count() {
            return done.size();
        }

        @PrimaryOnly
        void work() {
            done.add("begin");
            boolean interrupted = false;
            try {
                mayEnd.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                interrupted = true;
            }
            done.add("end, interrupted: " + interrupted);
        }
    }

    @EnableScheduling
    static class ScheduledJobWithEpoch extends JobWithEpoch {}

    static class JobWithEpoch {
        private final List<Epoch> epochs = new CopyOnWriteArrayList<>();

        List<Epoch> epochs() {
            return epochs;
        }

        @Scheduled(fixedDelay = 5)
        @PrimaryOnly
        void run(Epoch epoch) {
            epochs.add(epoch);
        }
    }

    @Configuration
    static class OtherProcessor {

        @Bean(TaskManagementConfigUtils.SCHEDULED_ANNOTATION_PROCESSOR_BEAN_NAME)
        static ScheduledAnnotationBeanPostProcessor processor() {
            return new ScheduledAnnotationBeanPostProcessor();
        }
    }

    @EnableScheduling
    static class ScheduledJobs extends Jobs {

        ScheduledJobs(CurrentEpoch epoch) {
            super(epoch);
        }

        @Scheduled(fixedDelay = 1000 * 1000)
        @PrimaryOnly
        @Override
        void work() {
            super.work();
        }
    }

    @Configuration
    @EnableTransactionManagement
    static class Transactions {
        private final List<String> done = new CopyOnWriteArrayList<>();

        List<String> done() {
            return done;
        }

        @Bean
        TransactionalJob job() {
            return new TransactionalJob();
        }

        @Bean
        AbstractPlatformTransactionManager transactions(CurrentEpoch epoch) {
            return new AbstractPlatformTransactionManager() {
                @Override
                protected Object doGetTransaction() {
                    return this;
                }

                @Override
                protected void doBegin(Object transaction, TransactionDefinition definition) {
                    done.add("begin " + epoch.number());
                }

                @Override
                protected void doCommit(DefaultTransactionStatus status) {
                    done.add("commit " + epoch.number());
                }

                @Override
                protected void doRollback(DefaultTransactionStatus status) {
                    done.add("rollback");
                }
            };
        }
    }

    static class TransactionalJob {
        @PrimaryOnly
        @Transactional
        public void run() {}
    }

    @Configuration
    @EnableScheduling
    @EnableAsync
    static class Background {
        private final List<String> done = new CopyOnWriteArrayList<>();
        private final List<String> ticks = new CopyOnWriteArrayList<>();
        private final CurrentEpoch epoch;

        Background(CurrentEpoch epoch) {
            this.epoch = epoch;
        }

        List<String> done() {
            return done;
        }

        List<String> ticks() {
            return ticks;
        }

        @Scheduled(fixedDelay = 5)
        @PrimaryOnly
        void scheduled() {
            done.add("scheduled " + epoch.number());
        }

        @Scheduled(fixedDelay = 5)
        void tick() {
            ticks.add("tick");
        }

        @Async
        @PrimaryOnly
        CompletableFuture<Long> compute() {
            return CompletableFuture.completedFuture(epoch.number());
        }
    }

    @Configuration
    static class Consumers {
        private final List<String> done = new CopyOnWriteArrayList<>();

        List<String> done() {
            return done;
        }

        @Bean
        @Order(2)
        PrimaryLifecycle second() {
            return consumer("second");
        }

        @Bean
        @Order(1)
        PrimaryLifecycle first() {
            return consumer("first");
        }

        @EventListener
        void granted(LeaseGrantedEvent event) {
            done.add("granted " + event.epoch());
        }

        @EventListener
        void lost(LeaseLostEvent event) {
            done.add("lost " + event.epoch() + " " + event.reason());
        }

        private PrimaryLifecycle consumer(String name) {
            return new PrimaryLifecycle() {
                @Override
                public void start(Epoch epoch) {
                    done.add("start " + name + " " + epoch);
                }

                @Override
                public void stop() {
                    done.add("stop " + name);
                }
            };
        }
    }

    static class JobAtGrant extends Jobs {

        JobAtGrant(CurrentEpoch epoch) {
            super(epoch);
        }

        @Bean
        ApplicationListener<PayloadApplicationEvent<LeaseGrantedEvent>> listener(JobAtGrant job) {
            return event -> {
                Thread thread = new Thread(() -> job.write("granted"));
                thread.start();
                try {
                    thread.join();
                } catch (InterruptedException e) {
                    throw new IllegalStateException(e);
                }
            };
        }
    }

    static class BrokenConsumer implements PrimaryLifecycle {
        @Override
        public void start(Epoch epoch) {
            throw new IllegalStateException("no database");
        }

        @Override
        public void stop() {}
    }

    @Configuration
    @ImportAutoConfiguration(CoordinatorAutoConfiguration.class)
    static class EndingApplication {

        public static void main(String[] arguments) {
            SpringApplication.run(
                            EndingApplication.class,
                            "--spring.application.name=billing",
                            "--spring.main.web-application-type=none",
                            "--coordinator.enabled=false",
                            "--spring.lifecycle.timeout-per-shutdown-phase=1h")
                    .getBean(EndingApplication.class)
                    .end();
        }

        @PrimaryOnly
        void end() {
            System.exit(7);
        }
    }

    static class PrivateMethod {
        @SuppressWarnings("UnusedMethod")
        @PrimaryOnly
        private void run() {}
    }

    static class FinalMethod {
        @PrimaryOnly
        final void run() {}
    }

    static class StaticMethod {
        @PrimaryOnly
        static void run() {}
    }

    static class MethodOfAnotherPackage extends Job {}

    static class InitMethod {
        @PostConstruct
        @PrimaryOnly
        void load() {}
    }

    static class ReadyListener {
        @EventListener(ApplicationReadyEvent.class)
        @PrimaryOnly
        void migrate() {}
    }

    static class Runner implements ApplicationRunner {
        @PrimaryOnly
        @Override
        public void run(ApplicationArguments arguments) {}
    }

    @Async
    static class AsyncClass {
        @PrimaryOnly
        CompletableFuture<String> run() {
            return CompletableFuture.completedFuture("answer");
        }
    }

    @EnableAsync
    static class Pending {
        private final CompletableFuture<String> answer = new CompletableFuture<>();
        private volatile boolean begun;

        boolean hasBegun() {
            return begun;
        }

        void complete(String value) {
            answer.complete(value);
        }

        @Async
        @PrimaryOnly
        CompletableFuture<String> run() {
            begun = true;
            return answer;
        }
    }

    @Configuration
    static class EarlyJobs {
        @Bean
        static Jobs jobs(CurrentEpoch epoch) {
            return new Jobs(epoch);
        }

        @Bean
        static OrderedProcessor processor(Jobs jobs) {
            return new OrderedProcessor();
        }
    }

    static final class OrderedProcessor implements BeanPostProcessor, Ordered {
        @Override
        public int getOrder() {
            return 0;
        }
    }

    @EnableAsync(order = 0)
    static class EarlyAsync {}

    static class AsyncJob {
        @Async
        @PrimaryOnly
        CompletableFuture<String> run() {
            return new CompletableFuture<>();
        }
    }

    static class AsyncBesideJob {
        @PrimaryOnly
        void run() {}

        @Async
        void other() {}
    }

    static class Messages {
        @PrimaryOnly
        @MessageMapping("invoices")
        void receive(String invoice) {}
    }

    static class Futures {
        @PrimaryOnly
        CompletableFuture<Void> run() {
            return new CompletableFuture<>();
        }
    }
}
