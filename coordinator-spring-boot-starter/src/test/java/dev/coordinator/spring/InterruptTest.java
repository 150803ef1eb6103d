package dev.coordinator.spring;

import static dev.coordinator.spring.ManualApplications.advanceUntil;
import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Membership;
import dev.coordinator.client.StandbyReason;
import dev.coordinator.client.internal.ClientTime;
import dev.coordinator.testing.FullTier;
import dev.coordinator.testing.ManualTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;

/** What follows an interrupt: no transaction commits, and the lease is held for the work that the run has left behind. */
@Timeout(180)
final class InterruptTest {

    private final ManualTime time = new ManualTime();
    private final List<String> done = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> mayEnd = new CompletableFuture<>();
    private final ApplicationContextRunner application = ManualApplications.application(time)
            .withPropertyValues("spring.application.name=billing")
            .withBean(
                    Coordinator.class, () -> ClientTime.standaloneBuilder(time).connect())
            .withBean(Jobs.class);

    interface Work {
        void run() throws Exception;
    }

    static class Jobs {

        @PrimaryOnly
        void run(Work work) throws Exception {
            work.run();
        }

        @PrimaryOnly(pool = "reports")
        void report(Work work) throws Exception {
            work.run();
        }

        @PrimaryOnly(maxDuration = "1m")
        void limited(Work work) throws Exception {
            work.run();
        }
    }

    @EnableTransactionManagement
    static class Accounts {

        @Transactional
        public void update(Work work) throws Exception {
            work.run();
        }
    }

    @AfterEach
    void endWork() {
        mayEnd.complete(null);
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void transactionOfAnInterruptedRunIsRolledBack(boolean isShutdown, boolean isCaught) {
        withTransactions().run(context -> {
            Jobs jobs = context.getBean(Jobs.class);
            Accounts accounts = context.getBean(Accounts.class);
            Work transfer = () -> accounts.update(() -> {
                try {
                    block();
                } catch (InterruptedException e) {
                    if (!isCaught) {
                        throw e;
                    }
                }
            });
            CompletableFuture<Void> run = begin(isShutdown ? () -> jobs.run(transfer) : () -> jobs.limited(transfer));
            if (!isShutdown) {
                advanceUntil(time, run::isDone);
            }
            ManualApplications.close(context, time);

            assertThat(run)
                    .failsWithin(PATIENCE)
                    .withThrowableThat()
                    .withMessageContaining("the transaction is rolled back");
            assertThat(done).containsExactly("began", "rollback");
        });
    }

    @Test
    void laterTransactionOfTheSameThreadCommits() {
        withTransactions().run(context -> {
            CompletableFuture<Void> run = begin(() -> {
                assertThatThrownBy(() -> context.getBean(Jobs.class).limited(this::block))
                        .isInstanceOf(InterruptedException.class);
                context.getBean(Accounts.class).update(() -> {});
            });
            advanceUntil(time, run::isDone);

            assertThat(done).containsExactly("began", "commit");
            ManualApplications.close(context, time);
        });
    }

    @Test
    void allPoolsStopWithinOneTimeout() {
        application.run(context -> {
            Jobs jobs = context.getBean(Jobs.class);
            Membership membership = context.getBean(Membership.class);
            CompletableFuture<Void> first = begin(() -> jobs.run(this::block));
            CompletableFuture<Void> second = begin(() -> jobs.report(this::block));
            Epoch epoch = membership.lease().orElseThrow().epoch();
            CompletableFuture<Void> closed = inBackground(context::close);
            await().until(() -> Collections.frequency(time.timers(), PrimaryRuns.LEASE_CHECK_INTERVAL) == 2);
            assertThat(membership.stopReason(epoch)).contains(StandbyReason.CLOSED);

            time.advance(Duration.ofSeconds(10));

            await().until(() -> first.isDone() && second.isDone());
            advanceUntil(time, closed::isDone);
        });
    }

    static Stream<Executor> executors() {
        return Stream.of(new ThreadPoolTaskExecutor(), new SimpleAsyncTaskExecutor(), Executors.newCachedThreadPool());
    }

    @ParameterizedTest(autoCloseArguments = false)
    @MethodSource("executors")
    void shutdownHoldsTheLeaseUntilTheExecutorsAreIdle(Executor executor) {
        application.withBean("parts", Executor.class, () -> executor).run(context -> {
            assertLeaseIsHeldUntil(context, () -> executor.execute(mayEnd::join), () -> mayEnd.complete(null));
            ManualApplications.close(context, time);
        });
        if (executor instanceof ExecutorService service) {
            service.shutdown();
        }
    }

    @ParameterizedTest(autoCloseArguments = false)
    @MethodSource("executors")
    void taskThatIsOlderThanTheRunDelaysNoShutdown(Executor executor) {
        application.withBean("loops", Executor.class, () -> executor).run(context -> {
            CompletableFuture<Void> loops = new CompletableFuture<>();
            executor.execute(() -> {
                loops.complete(null);
                mayEnd.join();
            });
            loops.join();
            CompletableFuture<Void> run =
                    begin(() -> context.getBean(Jobs.class).run(this::block));
            var _ = inBackground(context.getBean(JobPools.class)::stop);

            advanceUntil(
                    time,
                    () -> context.getBean(ApplicationMembership.class).joined().isEmpty());

            assertThat(run).isCompletedExceptionally();
            mayEnd.complete(null);
            ManualApplications.close(context, time);
        });
        if (executor instanceof ExecutorService service) {
            service.shutdown();
        }
    }

    @Test
    @FullTier("starts a process")
    void shutdownHoldsTheLeaseUntilTheChildProcessHasEnded() {
        CompletableFuture<Process> child = new CompletableFuture<>();
        time.setWallClock(Instant.EPOCH);
        try {
            application.run(context -> assertLeaseIsHeldUntil(
                    context,
                    () -> child.complete(new ProcessBuilder("cat").start()),
                    () -> child.join().destroy()));
        } finally {
            child.thenAccept(Process::destroy).getNow(null);
        }
    }

    private void assertLeaseIsHeldUntil(AssertableApplicationContext context, Work part, Runnable endPart) {
        Membership membership =
                context.getBean(ApplicationMembership.class).joined().orElseThrow();
        CompletableFuture<Void> run = begin(() -> context.getBean(Jobs.class).run(() -> {
            part.run();
            block();
        }));
        CompletableFuture<Void> stopped = inBackground(context.getBean(JobPools.class)::stop);
        advanceUntil(time, stopped::isDone);
        assertThat(run).isCompletedExceptionally();
        assertThat(membership.isPrimary()).isTrue();

        endPart.run();

        advanceUntil(
                time,
                () -> context.getBean(ApplicationMembership.class).joined().isEmpty());
    }

    @Test
    void queueAndRejectionHandlerOfAnExecutorGetItsTasksAsTheyAre() {
        List<Runnable> rejected = new CopyOnWriteArrayList<>();
        ThreadPoolTaskExecutor executor = new ThreadPoolTaskExecutor();
        executor.setMaxPoolSize(1);
        executor.setQueueCapacity(1);
        executor.setRejectedExecutionHandler((task, pool) -> rejected.add(task));
        application.withBean(ThreadPoolTaskExecutor.class, () -> executor).run(context -> {
            Runnable task = mayEnd::join;

            executor.execute(task);
            executor.execute(task);
            executor.execute(task);

            assertThat(rejected).containsExactly(task);
            assertThat(executor.getThreadPoolExecutor().remove(task)).isTrue();
            mayEnd.complete(null);
        });
    }

    @Test
    void shutdownHoldsTheLeaseForATaskThatHasReplacedAnOlderOne() {
        ThreadPoolTaskExecutor executor = new ThreadPoolTaskExecutor();
        executor.setMaxPoolSize(1);
        executor.setQueueCapacity(1);
        executor.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardOldestPolicy());
        application.withBean(ThreadPoolTaskExecutor.class, () -> executor).run(context -> {
            executor.execute(mayEnd::join);
            executor.execute(() -> {});

            try {
                assertLeaseIsHeldUntil(context, () -> executor.execute(() -> {}), this::endWork);
            } finally {
                endWork();
                ManualApplications.close(context, time);
            }
        });
    }

    @Test
    void busyExecutorDelaysNoShutdownWithoutAnInterrupt() {
        application.withBean(SimpleAsyncTaskExecutor.class).run(context -> {
            context.getBean(SimpleAsyncTaskExecutor.class).execute(mayEnd::join);

            context.getBean(JobPools.class).stop();

            assertThat(context.getBean(ApplicationMembership.class).joined()).isEmpty();
        });
    }

    private void block() throws InterruptedException {
        done.add("began");
        new CountDownLatch(1).await();
    }

    /** Returns when the work blocks. */
    private CompletableFuture<Void> begin(Work work) {
        int before = done.size();
        CompletableFuture<Void> run = inBackground(work);
        await().until(() -> done.size() > before);
        return run;
    }

    private static CompletableFuture<Void> inBackground(Work work) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        work.run();
                    } catch (Exception e) {
                        throw new CompletionException(e);
                    }
                },
                task -> new Thread(task).start());
    }

    private ApplicationContextRunner withTransactions() {
        return application
                .withBean(Accounts.class)
                .withBean(PlatformTransactionManager.class, () -> new AbstractPlatformTransactionManager() {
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
                });
    }
}
