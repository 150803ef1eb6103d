package dev.coordinator.spring;

import static dev.coordinator.spring.ManualApplications.advanceUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Membership;
import dev.coordinator.client.internal.ClientTime;
import dev.coordinator.testing.FullTier;
import dev.coordinator.testing.ManualTime;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

/** How runs, transactions and beans end: at a shutdown, at a time limit, and at the end of the lease. */
@Timeout(120)
final class StopTest {

    /** The client warns here of each lease that it doesn't release. */
    private final Logger releaseLog = Logger.getLogger(Membership.class.getName());

    private final List<String> keptLeases = new CopyOnWriteArrayList<>();
    private final ManualTime time = new ManualTime();
    private final List<String> done = new CopyOnWriteArrayList<>();
    private final CountDownLatch mayEnd = new CountDownLatch(1);
    private final ApplicationContextRunner application = ManualApplications.application(time)
            .withConfiguration(
                    AutoConfigurations.of(LifecycleAutoConfiguration.class, TaskSchedulingAutoConfiguration.class))
            .withPropertyValues("spring.application.name=billing")
            .withBean(
                    Coordinator.class, () -> ClientTime.standaloneBuilder(time).connect())
            .withBean(Calls.class)
            .withBean(Transactions.class, () -> new Transactions(done));
    private final ApplicationContextRunner impatient = application
            .withPropertyValues("spring.lifecycle.timeout-per-shutdown-phase=1ms")
            .withBean(Daily.class, () -> new Daily(this::work));

    @BeforeEach
    void watchReleases() {
        releaseLog.setFilter(line -> keptLeases.add(Arrays.toString(line.getParameters())));
    }

    @AfterEach
    void endWork() {
        releaseLog.setFilter(null);
        mayEnd.countDown();
    }

    @Test
    void shutdownInterruptsNoRunAndStopsTheBeansAfterIt() {
        withBean("bean", () -> {}, () -> {})
                .withBean(Daily.class, () -> new Daily(this::work))
                .run(context -> {
                    Membership membership = context.getBean(Membership.class);
                    Thread closing = closeDuringTheRun(context.getSourceApplicationContext()::close, membership);
                    pass(Duration.ofSeconds(25));
                    assertThat(membership.isPrimary()).isTrue();

                    mayEnd.countDown();
                    closing.join();

                    assertThat(done).containsExactly("start bean", "begin", "end", "stop bean");
                    assertThat(keptLeases).isEmpty();
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void leaseIsHeldWhileTheSchedulerAwaitsItsTermination(boolean hasVirtualThreads) {
        impatient
                .withPropertyValues(
                        "spring.threads.virtual.enabled=" + hasVirtualThreads,
                        "spring.task.scheduling.shutdown.await-termination=true",
                        "spring.task.scheduling.shutdown.await-termination-period=1m")
                .run(context -> {
                    Membership membership = context.getBean(Membership.class);
                    Thread closing = closeDuringTheRun(context.getSourceApplicationContext()::close, membership);
                    await().until(() ->
                            List.of(closing.getStackTrace()).toString().contains("destroySingletons"));
                    pass(JobPools.CLEANUP_LIMIT.multipliedBy(4));
                    assertThat(membership.isPrimary()).isTrue();

                    mayEnd.countDown();
                    closing.join();

                    assertThat(done).containsExactly("begin", "end");
                    assertThat(keptLeases).isEmpty();
                });
    }

    /** Its statement may still run on a server. */
    @Test
    void leaseExpiresIfARunThrowsAfterSpringsInterrupt() {
        impatient.run(context -> {
            closeDuringTheRun(context.getSourceApplicationContext()::close, context.getBean(Membership.class))
                    .join();

            assertThat(done).containsExactly("begin", "interrupted");
            assertThat(keptLeases).hasSize(1);
        });
    }

    @Test
    void runThatOutlastsSpringDoesNotKeepTheApplicationFromEnding() {
        application
                .withPropertyValues("spring.lifecycle.timeout-per-shutdown-phase=1ms")
                .run(context -> {
                    call(context, this::ignoreInterrupts);
                    await().until(() -> done.contains("begin"));

                    ManualApplications.close(context, time);

                    assertThat(keptLeases).singleElement().asString().contains("Calls.run()");
                });
    }

    @Test
    void methodThatClosesTheApplicationIsNotAwaited() {
        application.run(context -> {
            context.getBean(Calls.class).run(context.getSourceApplicationContext()::close);

            assertThat(Thread.interrupted()).isFalse();
            assertThat(keptLeases).isEmpty();
        });
    }

    @Test
    void onlyTheTransactionThatWasOpenAtTheInterruptRollsBack() {
        application.run(context -> {
            TransactionTemplate transactions = new TransactionTemplate(context.getBean(Transactions.class));
            Thread run = callWithLimit(context, () -> {
                try {
                    transactions.executeWithoutResult(_ -> swallowInterrupt());
                } catch (IllegalStateException rolledBack) {
                    transactions.executeWithoutResult(_ -> done.add("stopped"));
                }
            });

            advanceUntil(time, () -> !run.isAlive());

            assertThat(done).containsExactly("begin", "interrupted", "rollback", "stopped", "commit");
        });
    }

    @Test
    void interruptBetweenTwoTransactionsDoesNotCutTheSecondInHalf() {
        application.run(context -> {
            TransactionTemplate transactions = new TransactionTemplate(context.getBean(Transactions.class));
            Thread run = callWithLimit(context, () -> {
                swallowInterrupt();
                Thread.currentThread().interrupt();
                transactions.executeWithoutResult(_ -> done.add("within: " + Thread.interrupted()));
                done.add("after: " + Thread.interrupted());
            });

            advanceUntil(time, () -> !run.isAlive());

            assertThat(done).containsExactly("begin", "interrupted", "within: false", "commit", "after: true");
        });
    }

    @Test
    void transactionOfTheCallerRollsBackTooAndItsNextOneCommits() {
        application.run(context -> {
            TransactionTemplate transactions = new TransactionTemplate(context.getBean(Transactions.class));
            Thread caller = Thread.ofPlatform().start(() -> {
                assertThatThrownBy(() -> transactions.executeWithoutResult(
                        _ -> context.getBean(Calls.class).runWithLimit(this::swallowInterrupt)));
                transactions.executeWithoutResult(_ -> {});
            });
            await().until(() -> done.contains("begin"));

            advanceUntil(time, () -> !caller.isAlive());

            assertThat(done).containsExactly("begin", "interrupted", "rollback", "commit");
        });
    }

    @Test
    void instanceIsUnelectableWhileARunIgnoresItsTimeLimit() {
        withBean("bean", () -> {}, () -> {}).run(context -> {
            Membership membership = context.getBean(Membership.class);
            Thread run = callWithLimit(context, this::ignoreInterrupts);

            advanceUntil(time, () -> membership.stopReason(new Epoch(1)).isPresent());
            assertThat(membership.isPrimary()).as("the lease isn't released").isTrue();
            mayEnd.countDown();
            run.join();

            advanceUntil(
                    time,
                    () -> membership
                            .stopReason(new Epoch(membership.fencingToken().orElse(9)))
                            .isEmpty());
            ManualApplications.close(context, time);
        });
    }

    /** A connection that the bean closes may not respond either. */
    @Test
    void beanThatHangsDelaysTheOthersOnlyWhileTheLeaseIsHeld() {
        withBean("first", () -> {}, () -> {})
                .withBean("hanging", PrimaryLifecycle.class, () -> bean("hanging", () -> {}, this::ignoreInterrupts))
                .run(context -> {
                    context.getBean(Membership.class).unelectable("for the test");
                    advanceUntil(time, () -> done.contains("begin"));
                    pass(Duration.ofSeconds(5));
                    assertThat(done).doesNotContain("stop first");

                    time.advance(Duration.ofDays(2));

                    advanceUntil(time, () -> done.contains("stop first"));
                    mayEnd.countDown();
                    ManualApplications.close(context, time);
                });
    }

    @Test
    void startIsInterruptedForAHandoverAndNoFurtherBeanStarts() throws InterruptedException {
        Thread test = Thread.ofPlatform()
                .start(() -> withBean("slow", this::swallowInterrupt, () -> {})
                        .withBean("next", PrimaryLifecycle.class, () -> bean("next", () -> {}, () -> {}))
                        .run(context -> context.getBean(Membership.class).unelectable("for the test")));
        await().until(() -> done.contains("begin"));

        advanceUntil(time, () -> !test.isAlive());

        assertThat(done).containsExactly("start slow", "begin", "interrupted", "stop slow");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void leaseExpiresOnlyIfAGuardedMethodOfAStartThrowsAfterTheInterrupt(boolean fails) {
        Runnable work = fails ? this::work : this::swallowInterrupt;
        Thread test = Thread.ofPlatform()
                .start(() -> application
                        .withInitializer(context -> addBeanThatCalls(context, work))
                        .run(context -> {}));
        await().until(() -> done.contains("begin"));

        advanceUntil(time, () -> !test.isAlive());

        assertThat(done).containsExactly("start slow", "begin", "interrupted", "stop slow");
        assertThat(keptLeases).hasSize(fails ? 1 : 0);
    }

    /** The test's {@code cat} ends when its input is closed. */
    @Test
    @FullTier("starts a program")
    void leaseIsHeldUntilTheProcessOfABeanHasEnded() {
        CompletableFuture<Process> started = new CompletableFuture<>();
        Runnable start = () -> started.complete(launch("cat"));
        withBean("bean", start, () -> {}).run(context -> {
            Membership membership = context.getBean(Membership.class);
            try (OutputStream _ = started.get().getOutputStream()) {
                membership.unelectable("for the test");
                advanceUntil(time, () -> done.contains("stop bean"));
                pass(Duration.ofSeconds(5));
                assertThat(membership.isPrimary()).isTrue();
            }
            started.get().waitFor();

            long end = time.nanoTime();
            advanceUntil(time, () -> !membership.isPrimary());
            assertThat(time.since(end)).isLessThan(Duration.ofHours(1));
        });
    }

    /** The shell starts its worker at the first line of its input, which is after the bean's start. */
    @Test
    @FullTier("starts a program")
    void leaseIsHeldForTheWorkerOfAScriptThatTheBeanHasEnded() {
        CompletableFuture<Process> script = new CompletableFuture<>();
        Runnable start = () -> script.complete(launch("sh", "-c", "read line; sleep 120 & wait"));
        Runnable stop = () -> script.join().destroyForcibly().onExit().join();
        withBean("bean", start, stop).run(context -> {
            Membership membership = context.getBean(Membership.class);
            await().until(() -> Thread.getAllStackTraces().keySet().stream()
                    .noneMatch(thread -> thread.getName().startsWith("coordinator-start-")));
            script.get().getOutputStream().close();
            ProcessHandle worker = await().until(() -> script.get().children().findAny(), Optional::isPresent)
                    .orElseThrow();
            try {
                membership.unelectable("for the test");
                advanceUntil(time, () -> !script.get().isAlive());
                pass(Duration.ofSeconds(5));
                assertThat(membership.isPrimary()).isTrue();
            } finally {
                worker.destroyForcibly();
            }
            advanceUntil(time, () -> !membership.isPrimary());
        });
    }

    @Test
    @FullTier("starts a program")
    void processFromTheCreationOfALazyBeanDoesNotHoldTheLease() {
        CompletableFuture<Process> helper = new CompletableFuture<>();
        Supplier<PrimaryLifecycle> creation = () -> {
            helper.complete(launch("cat"));
            return bean("lazy", () -> {}, () -> {});
        };
        application
                .withBean(PrimaryLifecycle.class, creation, lazy -> lazy.setLazyInit(true))
                .run(context -> {
                    try (OutputStream _ = helper.get().getOutputStream()) {
                        ManualApplications.close(context, time);
                    }
                });

        assertThat(done).containsExactly("start lazy", "stop lazy");
        assertThat(keptLeases).isEmpty();
    }

    private static Process launch(String... command) {
        return assertDoesNotThrow(() -> new ProcessBuilder(command).start());
    }

    private void addBeanThatCalls(ConfigurableApplicationContext context, Runnable work) {
        ((GenericApplicationContext) context)
                .registerBean(
                        PrimaryLifecycle.class,
                        () -> bean("slow", () -> context.getBean(Calls.class).run(work), () -> {}));
    }

    @Test
    void leaseExpiresIfAnAsyncMethodReturnsAFailureDuringAShutdown() {
        application.withBean(AsyncCalls.class).run(context -> {
            CompletableFuture<Void> result = context.getBean(AsyncCalls.class).failAfter(this::swallowInterrupt);
            Thread closing =
                    closeDuringTheRun(context.getSourceApplicationContext()::close, context.getBean(Membership.class));

            mayEnd.countDown();
            advanceUntil(time, () -> !closing.isAlive() && result.isCompletedExceptionally());

            assertThat(keptLeases).hasSize(1);
        });
    }

    @Test
    void stopThatThrowsKeepsTheLeaseButNotTheOtherBeans() {
        withBean("first", () -> {}, () -> {})
                .withBean(
                        "broken",
                        PrimaryLifecycle.class,
                        () -> bean("broken", () -> {}, () -> {
                            throw new IllegalStateException("no connection");
                        }))
                .run(context -> ManualApplications.close(context, time));

        assertThat(done).endsWith("stop broken", "stop first");
        assertThat(keptLeases).hasSize(1);
    }

    private Thread closeDuringTheRun(Runnable close, Membership membership) {
        await().until(() -> done.contains("begin"));
        Thread closing = Thread.ofPlatform().start(close);
        await().until(() -> membership.stopReason(new Epoch(1)).isPresent());
        return closing;
    }

    private void pass(Duration duration) {
        for (long second = 0; second < duration.toSeconds(); second++) {
            time.advance(Duration.ofSeconds(1));
            time.awaitSchedulers();
        }
    }

    private static void call(ApplicationContext context, Runnable work) {
        Thread.ofPlatform().start(() -> context.getBean(Calls.class).run(work));
    }

    private Thread callWithLimit(ApplicationContext context, Runnable work) {
        Thread thread =
                Thread.ofPlatform().start(() -> context.getBean(Calls.class).runWithLimit(work));
        await().until(() -> done.contains("begin"));
        return thread;
    }

    private void work() {
        swallowInterrupt();
        if (done.contains("interrupted")) {
            throw new IllegalStateException("the socket is closed");
        }
    }

    private void swallowInterrupt() {
        done.add("begin");
        try {
            mayEnd.await();
            done.add("end");
        } catch (InterruptedException e) {
            done.add("interrupted");
        }
    }

    private void ignoreInterrupts() {
        done.add("begin");
        time.awaitUninterruptibly(Duration.ofDays(365), mayEnd::await);
    }

    private ApplicationContextRunner withBean(String name, Runnable start, Runnable stop) {
        return application.withBean(name, PrimaryLifecycle.class, () -> bean(name, start, stop));
    }

    private PrimaryLifecycle bean(String name, Runnable start, Runnable stop) {
        return new PrimaryLifecycle() {
            @Override
            public void start(Epoch epoch) {
                done.add("start " + name);
                start.run();
            }

            @Override
            public void stop() {
                done.add("stop " + name);
                stop.run();
            }
        };
    }

    static class Calls {
        @PrimaryOnly
        void run(Runnable work) {
            work.run();
        }

        @PrimaryOnly(maxDuration = "3s")
        void runWithLimit(Runnable work) {
            work.run();
        }
    }

    @EnableAsync
    static class AsyncCalls {
        @Async
        @PrimaryOnly
        CompletableFuture<Void> failAfter(Runnable work) {
            work.run();
            return CompletableFuture.failedFuture(new IllegalStateException("the socket is closed"));
        }
    }

    @EnableScheduling
    static class Daily {
        private final Runnable work;

        Daily(Runnable work) {
            this.work = work;
        }

        @Scheduled(fixedDelayString = "P1D")
        @PrimaryOnly
        void run() {
            work.run();
        }
    }

    static final class Transactions extends AbstractPlatformTransactionManager {
        private final transient List<String> done;

        Transactions(List<String> done) {
            this.done = done;
        }

        @Override
        protected Object doGetTransaction() {
            return this;
        }

        @Override
        protected void doBegin(Object transaction, TransactionDefinition definition) {}

        @Override
        protected void doCommit(DefaultTransactionStatus status) {
            done.add("commit");
        }

        @Override
        protected void doRollback(DefaultTransactionStatus status) {
            done.add("rollback");
        }
    }
}
