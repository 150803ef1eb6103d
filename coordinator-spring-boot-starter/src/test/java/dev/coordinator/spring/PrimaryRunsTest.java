package dev.coordinator.spring;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.Epoch;
import dev.coordinator.testing.ManualTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.aop.framework.ProxyFactory;

/** What happens to running methods when the lease expires. */
@Timeout(180)
final class PrimaryRunsTest {

    private final ManualTime time = new ManualTime();
    private final AtomicBoolean held = new AtomicBoolean(true);
    private final PrimaryRuns runs = new PrimaryRuns(epoch -> held.get(), time);
    private final CountDownLatch never = new CountDownLatch(1);
    private final AtomicBoolean working = new AtomicBoolean();
    private final Runnable job = intercepted(() -> {
        working.set(true);
        try {
            never.await();
        } catch (InterruptedException e) {
            working.set(false);
        }
    });

    /** With few processors, the common pool has only one thread. */
    private final ExecutorService threads = Executors.newCachedThreadPool();

    @AfterEach
    void endThreads() {
        threads.shutdownNow();
    }

    @Test
    void onlyTheFirstScheduledRunWaitsForTheListenersOfTheGrant() {
        Runnable catchUp = () -> {};
        runs.admit(new Epoch(7), epoch -> true);

        assertThat(runs.defer(() -> {}, /* isFirst= */ false, /* hasInitialDelay= */ false))
                .isFalse();
        assertThat(runs.defer(catchUp, /* isFirst= */ true, /* hasInitialDelay= */ false))
                .isTrue();

        runs.markPrepared(new Epoch(7));
        assertThat(runs.defer(() -> {}, /* isFirst= */ true, /* hasInitialDelay= */ false))
                .isFalse();
        assertThat(runs.takeDeferred()).containsExactly(catchUp);
    }

    @Test
    void methodIsInterruptedAsSoonAsTheLeaseHasEnded() {
        runs.admit(new Epoch(7), epoch -> true);
        CompletableFuture<Void> work = CompletableFuture.runAsync(job, threads);
        await().untilTrue(working);

        CompletableFuture<Void> stop = CompletableFuture.runAsync(
                () -> {
                    runs.stop(Duration.ofHours(1));
                    runs.awaitEnd();
                },
                threads);
        time.awaitTimer(PrimaryRuns.LEASE_CHECK_INTERVAL);
        held.set(false);
        time.advance(PrimaryRuns.LEASE_CHECK_INTERVAL);

        await().until(stop::isDone);
        await().until(work::isDone);
        assertThat(working).isFalse();
    }

    @Test
    void methodIsInterruptedWhenTheStopTimeoutHasEnded() {
        runs.admit(new Epoch(7), epoch -> true);
        CompletableFuture<Void> work = CompletableFuture.runAsync(job, threads);
        await().untilTrue(working);
        CompletableFuture<List<String>> stop = CompletableFuture.supplyAsync(
                () -> runs.stop(PrimaryRuns.LEASE_CHECK_INTERVAL.multipliedBy(2)), threads);

        time.advanceToNextTimer();
        time.awaitTimer(PrimaryRuns.LEASE_CHECK_INTERVAL);
        assertThat(working).isTrue();
        time.advance(PrimaryRuns.LEASE_CHECK_INTERVAL);

        assertThat(stop).succeedsWithin(PATIENCE).isEqualTo(List.of("Runnable.run()"));
        await().until(work::isDone);
    }

    /** The notification about the end of a lease may be late. */
    @Test
    void noRunStartsAfterTheEndOfTheLease() {
        runs.admit(new Epoch(7), epoch -> true);
        held.set(false);

        job.run();

        assertThat(working).isFalse();
    }

    @Test
    void callWithinARunBelongsToItUntilTheLeaseEnds() {
        Runnable inner = intercepted(() -> working.set(true));
        runs.admit(new Epoch(7), epoch -> true);
        intercepted(() -> {
                    runs.stop(Duration.ofHours(1)); // doesn't wait for the current run
                    runs.awaitEnd();
                    inner.run();
                    assertThat(working).as("although no new run is admitted").isTrue();
                    held.set(false);
                    assertThatThrownBy(inner::run).isInstanceOf(NotPrimaryException.class);
                })
                .run();
        assertThat(Thread.currentThread().isInterrupted()).isFalse();
    }

    private Runnable intercepted(Runnable target) {
        ProxyFactory factory = new ProxyFactory(target);
        factory.addAdvice((MethodInterceptor) call -> runs.invoke(call, false, () -> {}));
        return (Runnable) factory.getProxy();
    }
}
