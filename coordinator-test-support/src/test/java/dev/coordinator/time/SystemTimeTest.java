package dev.coordinator.time;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.testing.FullTier;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The time of this machine. */
@FullTier("waits for the machine's clocks")
final class SystemTimeTest {

    private static final Duration SHORT = Duration.ofMillis(20);
    private static final Duration FOREVER = Duration.ofSeconds(Long.MAX_VALUE);

    private final Time time = Time.system();

    @Test
    void waitsLastAtLeastTheirTimeout() throws Exception {
        long start = time.nanoTime();

        time.sleep(SHORT);
        assertThat(time.await(SHORT, new CountDownLatch(1)::await)).isFalse();
        assertThat(time.poll(new LinkedBlockingQueue<>(), SHORT)).isEmpty();
        assertThatThrownBy(() -> time.get(new CompletableFuture<>(), SHORT)).isInstanceOf(TimeoutException.class);

        assertThat(time.since(start)).isGreaterThanOrEqualTo(SHORT.multipliedBy(4));
    }

    /** {@code Object.wait(0)} would wait forever. */
    @Test
    @Timeout(60)
    void timeoutOfZeroOrLessHasEnded() throws InterruptedException {
        for (Duration timeout : List.of(Duration.ZERO, Duration.ofSeconds(-1))) {
            time.sleep(timeout);
            assertThat(time.await(timeout, new CountDownLatch(1)::await)).isFalse();
            synchronized (this) {
                time.waitOn(this, timeout);
            }
        }
    }

    @Test
    void timeoutBeyondTheRangeOfNanosecondsIsAccepted() throws Exception {
        assertThat(time.get(CompletableFuture.completedFuture(7), FOREVER)).isEqualTo(7);
        assertThat(time.schedule(FOREVER, () -> {}).cancel(false)).isTrue();
    }

    @Test
    void sharedTimerKeepsNoProcessAlive() {
        CompletableFuture<Thread> thread = new CompletableFuture<>();

        var _ = time.schedule(SHORT, () -> thread.complete(Thread.currentThread()));

        assertThat(thread).succeedsWithin(PATIENCE).matches(Thread::isDaemon);
    }

    @Test
    void schedulerDropsItsDelayedTasksWhenItIsShutDown() throws InterruptedException {
        ScheduledExecutorService scheduler = time.newScheduler(Thread::new);
        Future<?> delayed = scheduler.schedule(() -> {}, 1, TimeUnit.DAYS);

        scheduler.shutdown();

        assertThat(time.await(PATIENCE, scheduler::awaitTermination)).isTrue();
        assertThat(delayed).isCancelled();
    }

    @Test
    void uptimeKeepsPaceWithTheMonotonicClock() throws InterruptedException {
        assertThat(time.hasUptime()).isTrue();
        long first = time.uptimeNanos();

        time.sleep(SHORT);

        assertThat(time.uptimeNanos() - first).isGreaterThanOrEqualTo(SHORT.toNanos() - Time.UPTIME_RESOLUTION_NANOS);
    }
}
