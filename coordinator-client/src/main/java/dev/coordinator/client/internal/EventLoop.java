package dev.coordinator.client.internal;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;

/**
 * Event loop of a client, which makes all its decisions one after the other. No application code runs on it, and nothing
 * on it may block.
 */
public interface EventLoop extends Executor {

    /** Runs a job after those that were submitted before. Does nothing after {@link #shutdown}. */
    @Override
    void execute(Runnable job);

    /** Runs a job after a delay. Must be called on the event loop. */
    Future<?> schedule(Duration delay, Runnable job);

    /** Ends the event loop after the jobs that were submitted before. */
    void shutdown();

    /** Blocks a thread of the application until the event loop has completed a future. */
    void await(CompletableFuture<?> completed, Duration timeout)
            throws InterruptedException, ExecutionException, TimeoutException;

    /** Whether time passes only when a test moves it. */
    default boolean isSimulated() {
        return false;
    }

    /** Like {@link #await}, for a caller that may be the thread of a scheduler. Such a thread must not run a simulation. */
    default void awaitInJob(CompletableFuture<?> completed, Duration timeout)
            throws InterruptedException, ExecutionException, TimeoutException {
        await(completed, timeout);
    }
}
