package dev.coordinator.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The manual clock, and the waits that {@link Time} builds on it. */
final class ManualTimeTest {

    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration NANOSECOND = Duration.ofNanos(1);

    private final ManualTime time = new ManualTime();
    private final long start = time.nanoTime();
    private final List<String> done = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final ScheduledExecutorService scheduler = time.newScheduler(Thread::new);

    @AfterEach
    void endThreads() {
        threads.shutdownNow();
        scheduler.shutdownNow();
    }

    @Test
    void allClocksAdvanceTogether() {
        time.setUptime(Duration.ofSeconds(5));

        time.advance(Duration.ofMillis(19));

        assertThat(time.since(start)).hasMillis(19);
        assertThat(time.instant()).isEqualTo(ManualTime.START.plusMillis(19));
        assertThat(Duration.ofNanos(time.uptimeNanos())).as("truncated").hasMillis(5_010);
        assertThatThrownBy(() -> time.advance(SECOND.negated())).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void suspensionStopsTheMonotonicClockAndTheTimers() {
        long uptime = time.uptimeNanos();
        Future<?> timer = time.schedule(SECOND, () -> {});

        time.suspend(Duration.ofHours(1));

        assertThat(time.since(start)).isZero();
        assertThat(timer).isNotDone();
        assertThat(time.instant()).isEqualTo(ManualTime.START.plusSeconds(3_600));
        assertThat(Duration.ofNanos(time.uptimeNanos() - uptime)).hasHours(1);
    }

    @Test
    void tasksRunAtTheirTimesAndOtherwiseInTheOrderOfTheirCreation() {
        record("late", SECOND.multipliedBy(3));
        record("first", SECOND);
        record("second", SECOND);
        var _ = time.schedule(SECOND, () -> record("nested", SECOND));
        time.schedule(SECOND, () -> done.add("cancelled")).cancel(false);
        record("at once", Duration.ZERO);

        time.advance(SECOND.multipliedBy(2));

        assertThat(done).containsExactly("at once PT0S", "first PT1S", "second PT1S", "nested PT2S");
        assertThat(time.timers()).containsExactly(SECOND);
    }

    @Test
    void taskThatFailsFailsTheTest() {
        var _ = time.schedule(SECOND, () -> {
            throw new IllegalStateException("broken");
        });

        assertThatThrownBy(() -> time.advance(SECOND))
                .isInstanceOf(AssertionError.class)
                .hasRootCauseMessage("broken");
    }

    @Test
    void waitsEndExactlyAtTheirTimeout() {
        assertEndsAfterASecond(() -> {
            time.sleep(SECOND);
            return true;
        });
        assertEndsAfterASecond(() -> !time.await(SECOND, new CountDownLatch(1)::await));
        assertEndsAfterASecond(
                () -> time.poll(new LinkedBlockingQueue<>(), SECOND).isEmpty());
        assertEndsAfterASecond(
                () -> catchThrowable(() -> time.get(new CompletableFuture<>(), SECOND)) instanceof TimeoutException);
        assertEndsAfterASecond(() -> {
            synchronized (this) {
                while (time.since(start).toSeconds() < 5) {
                    time.waitOn(this, SECOND);
                }
            }
            return true;
        });
    }

    @Test
    void waitThatSucceedsLeavesNoTimer() {
        BlockingQueue<String> queue = new LinkedBlockingQueue<>();
        Future<Optional<String>> polled = threads.submit(() -> time.poll(queue, SECOND));
        time.awaitTimer(SECOND);

        queue.add("element");

        assertThat(polled).succeedsWithin(Timeouts.PATIENCE).isEqualTo(Optional.of("element"));
        assertThat(time.timers()).isEmpty();
    }

    @Test
    void failureOfAFutureIsReported() {
        assertThatThrownBy(() -> time.get(CompletableFuture.failedFuture(new IOException("broken")), SECOND))
                .isInstanceOf(ExecutionException.class)
                .hasRootCauseMessage("broken");
    }

    @Test
    void uninterruptibleWaitKeepsTheInterrupt() {
        assertEndsAfterASecond(() -> {
            Thread.currentThread().interrupt();
            return !time.awaitUninterruptibly(SECOND, new CountDownLatch(1)::await) && Thread.interrupted();
        });
    }

    @Test
    void skippedSleepAdvancesTheClock() throws InterruptedException {
        time.skippingSleeps().sleep(SECOND);

        assertThat(time.since(start)).isEqualTo(SECOND);
    }

    @Test
    void taskAtAFixedRateMakesUpForItsMissedRuns() {
        Future<?> periodic = scheduler.scheduleAtFixedRate(() -> done.add("run"), 1, 1, TimeUnit.SECONDS);

        time.advance(SECOND.multipliedBy(3));
        time.awaitTimer(SECOND);

        assertThat(done).hasSize(3);
        periodic.cancel(false);
        Awaitility.await().until(() -> time.timers().isEmpty());
    }

    @Test
    void taskWithAFixedDelayPausesAfterEachRun() {
        var _ = scheduler.scheduleWithFixedDelay(() -> done.add("run"), 0, 1, TimeUnit.SECONDS);

        assertThat(time.advanceToNextTimer()).isEqualTo(SECOND);
        time.awaitTimer(SECOND);

        assertThat(done).hasSize(2);
    }

    @Test
    void schedulersCanBeAwaited() {
        var _ = scheduler.schedule(() -> scheduler.execute(() -> done.add("second step")), 1, TimeUnit.SECONDS);

        time.advance(SECOND);
        time.awaitSchedulers();

        assertThat(done).containsExactly("second step");
    }

    @Test
    void schedulerDropsItsDelayedTasksWhenItIsShutDown() {
        CountDownLatch mayEnd = new CountDownLatch(1);
        Future<Boolean> running = scheduler.submit(() -> mayEnd.await(Timeouts.PATIENCE.toSeconds(), TimeUnit.SECONDS));
        Future<?> due = scheduler.schedule(() -> {}, 0, TimeUnit.SECONDS);
        Future<?> delayed = scheduler.schedule(() -> {}, 1, TimeUnit.SECONDS);

        scheduler.shutdown();

        assertThat(delayed).isCancelled();
        assertThat(time.timers()).isEmpty();
        mayEnd.countDown();
        assertThat(running).succeedsWithin(Timeouts.PATIENCE);
        assertThat(due).succeedsWithin(Timeouts.PATIENCE);
        assertThatThrownBy(
                        () -> scheduler.schedule(() -> {}, 1, TimeUnit.SECONDS).get())
                .isInstanceOf(RejectedExecutionException.class);
    }

    private void record(String name, Duration delay) {
        var _ = time.schedule(delay, () -> done.add(name + " " + time.since(start)));
    }

    private void assertEndsAfterASecond(Callable<Boolean> wait) {
        Future<Boolean> result = threads.submit(wait);
        time.awaitTimer(SECOND);

        time.advance(SECOND.minus(NANOSECOND));
        assertThat(result).isNotDone();
        time.advance(NANOSECOND);

        assertThat(result).succeedsWithin(Timeouts.PATIENCE).isEqualTo(true);
    }
}
