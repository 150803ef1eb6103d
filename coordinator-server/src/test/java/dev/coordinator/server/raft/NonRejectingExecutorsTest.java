package dev.coordinator.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class NonRejectingExecutorsTest {

    private static final int THREADS = 3;

    private final ThreadPoolExecutor pool = NonRejectingExecutors.withWarmThreads("test-warm", THREADS);

    @AfterEach
    void stop() {
        pool.shutdown();
    }

    @Test
    void mostRecentlyUsedThreadRunsTheNextTask() {
        CountDownLatch all = new CountDownLatch(THREADS);
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        for (int i = 0; i < THREADS; i++) {
            pool.execute(() -> {
                threads.add(Thread.currentThread());
                all.countDown();
                awaitUninterrupted(all);
            });
        }
        Set<Thread> workers = ConcurrentHashMap.newKeySet();
        for (int i = 0; i < 20; i++) {
            awaitIdle(threads, THREADS + i);
            pool.execute(() -> workers.add(Thread.currentThread()));
        }
        awaitIdle(threads, THREADS + 20);

        assertThat(pool.getPoolSize()).isEqualTo(THREADS);
        assertThat(workers).hasSize(1);
    }

    /** A thread counts its task as completed before it waits for the next. */
    private void awaitIdle(Set<Thread> threads, int completedTasks) {
        await().pollInterval(Duration.ofMillis(20))
                .until(() -> pool.getCompletedTaskCount() == completedTasks
                        && threads.stream()
                                .map(Thread::getState)
                                .allMatch(
                                        state -> state == Thread.State.WAITING || state == Thread.State.TIMED_WAITING));
    }

    @Test
    void taskRunsEvenWhenAllThreadsAreBusy() {
        CountDownLatch release = new CountDownLatch(1);
        AtomicInteger run = new AtomicInteger();
        for (int i = 0; i < 10 * THREADS; i++) {
            pool.execute(() -> {
                awaitUninterrupted(release);
                run.incrementAndGet();
            });
        }
        release.countDown();

        await().untilAsserted(() -> assertThat(run).hasValue(10 * THREADS));
    }

    private static void awaitUninterrupted(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
