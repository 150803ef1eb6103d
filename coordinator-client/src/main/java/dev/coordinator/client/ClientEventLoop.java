package dev.coordinator.client;

import dev.coordinator.client.internal.EventLoop;
import dev.coordinator.time.Time;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Event loop of a real client, which has its own thread. */
final class ClientEventLoop implements EventLoop {

    private static final BackgroundLog LOG = new BackgroundLog(ClientEventLoop.class);

    private final Time time;
    private final ScheduledExecutorService executor;

    ClientEventLoop(Time time) {
        this.time = time;
        this.executor = time.newScheduler(
                Thread.ofPlatform().name("coordinator-client").daemon().factory());
    }

    @Override
    public void execute(Runnable job) {
        try {
            executor.execute(logFailures(job));
        } catch (RejectedExecutionException e) {
            LOG.log(Level.DEBUG, "the client is closed, a task was dropped");
        }
    }

    @Override
    public Future<?> schedule(Duration delay, Runnable job) {
        return executor.schedule(logFailures(job), delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void shutdown() {
        executor.shutdown();
    }

    @Override
    public void await(CompletableFuture<?> completed, Duration timeout)
            throws InterruptedException, ExecutionException, TimeoutException {
        time.get(completed, timeout);
    }

    private static Runnable logFailures(Runnable job) {
        return () -> {
            try {
                job.run();
            } catch (RuntimeException | Error e) {
                LOG.log(Level.ERROR, "unexpected error", e);
            }
        };
    }
}
