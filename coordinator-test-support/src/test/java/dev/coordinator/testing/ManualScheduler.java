package dev.coordinator.testing;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Delayed;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/** Scheduler with a real thread, whose delays follow a {@link ManualTime}. */
final class ManualScheduler extends ThreadPoolExecutor implements ScheduledExecutorService {

    private final ManualTime time;
    private final Set<Task<?>> delayed = ConcurrentHashMap.newKeySet();

    ManualScheduler(ManualTime time, ThreadFactory threads) {
        super(1, 1, 0, NANOSECONDS, new LinkedBlockingQueue<>(), threads);
        this.time = time;
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return schedule(Executors.callable(task), delay, unit);
    }

    @Override
    public <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit) {
        return start(new Task<>(task, null), unit.toNanos(delay));
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, long delay, long period, TimeUnit unit) {
        return start(new Task<>(Executors.callable(task), due -> due + unit.toNanos(period)), unit.toNanos(delay));
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long delay, long pause, TimeUnit unit) {
        return start(
                new Task<>(Executors.callable(task), due -> time.nanoTime() + unit.toNanos(pause)),
                unit.toNanos(delay));
    }

    /** Drops the delayed tasks at once, also while another task still runs. Tasks that are due still run. */
    @Override
    public void shutdown() {
        super.shutdown();
        delayed.stream().filter(task -> task.getDelay(NANOSECONDS) > 0).forEach(task -> task.cancel(false));
    }

    @Override
    protected void terminated() {
        delayed.forEach(task -> task.cancel(false));
    }

    void awaitIdle() {
        try {
            boolean isIdle = false;
            while (!isIdle) {
                isIdle = submit(() -> getQueue().isEmpty()).get(Timeouts.PATIENCE.toNanos(), NANOSECONDS);
            }
        } catch (RejectedExecutionException shutDown) {
            // It runs no more timers.
        } catch (InterruptedException | ExecutionException | TimeoutException e) {
            throw new AssertionError("a task of the scheduler has not ended", e);
        }
    }

    private <V> Task<V> start(Task<V> task, long delayNanos) {
        if (isShutdown()) {
            throw new RejectedExecutionException("the scheduler is shut down");
        }
        delayed.add(task);
        task.runAt(time.dueNanos(Duration.ofNanos(delayNanos)));
        return task;
    }

    private final class Task<V> extends FutureTask<V> implements ScheduledFuture<V> {

        /** Computes the next time of a periodic task from the last one. */
        private final @Nullable LongUnaryOperator nextDueNanos;

        private volatile long dueNanos;
        private volatile Future<?> timer = new CompletableFuture<>();

        Task(Callable<V> task, @Nullable LongUnaryOperator nextDueNanos) {
            super(task);
            this.nextDueNanos = nextDueNanos;
        }

        /** Synchronized, because the task may run and set its next timer before this one is stored. */
        synchronized void runAt(long nanos) {
            dueNanos = nanos;
            timer = time.scheduleAt(nanos, this::submit);
            if (isDone()) {
                timer.cancel(false);
            }
        }

        private void submit() {
            try {
                execute(this);
            } catch (RejectedExecutionException shutDown) {
                cancel(false);
            }
        }

        @Override
        public void run() {
            if (nextDueNanos == null) {
                super.run();
            } else if (runAndReset()) {
                runAt(nextDueNanos.applyAsLong(dueNanos));
            }
        }

        @Override
        protected void done() {
            timer.cancel(false);
            delayed.remove(this);
        }

        @Override
        public long getDelay(TimeUnit unit) {
            return unit.convert(dueNanos - time.nanoTime(), NANOSECONDS);
        }

        @Override
        public int compareTo(Delayed other) {
            return Long.compare(getDelay(NANOSECONDS), other.getDelay(NANOSECONDS));
        }
    }
}
