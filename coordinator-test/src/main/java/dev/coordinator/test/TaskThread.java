package dev.coordinator.test;

import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/**
 * Thread that runs a task of the primary. It runs in real time, so simulated time must not pass between its start and
 * that of the task, nor between its interrupt and its end, except while it waits for a write of checkpoints.
 */
final class TaskThread extends Thread {

    private static final Duration MAX_WAIT = Duration.ofSeconds(10);
    private static final Duration POLL = Duration.ofMillis(1);

    private final Time realTime;
    private final CountDownLatch started = new CountDownLatch(1);
    private volatile boolean mustEnd;
    private volatile CompletableFuture<?> awaited = CompletableFuture.completedFuture(null);

    TaskThread(Runnable job, Time realTime) {
        super(job);
        this.realTime = realTime;
    }

    /** The client has decided whether the task may start. */
    void setStarted() {
        started.countDown();
    }

    /** Blocks this thread for a moment of real time, in which another thread may let simulated time pass. */
    void await(CompletableFuture<?> result) throws InterruptedException, ExecutionException, TimeoutException {
        awaited = result;
        realTime.get(result, POLL);
    }

    @Override
    public void interrupt() {
        mustEnd = true;
        super.interrupt();
    }

    private boolean runs() {
        return isAlive() && awaited.isDone();
    }

    /**
     * Waits if the thread is about to start its task or to end.
     *
     * @return whether the thread has ended
     */
    boolean awaitNextStep() {
        if (this == Thread.currentThread()) {
            return false;
        }
        try {
            if (!realTime.await(MAX_WAIT, started::await)) {
                throw new IllegalStateException("the thread " + getName() + " did not start within " + MAX_WAIT);
            }
            if (mustEnd) {
                long begin = realTime.nanoTime();
                while (runs() && realTime.nanoTime() - begin < MAX_WAIT.toNanos()) {
                    join(POLL.toMillis());
                }
                if (runs()) {
                    throw new IllegalStateException("the task of whilePrimary on the thread " + getName()
                            + " was interrupted, because it must stop, and still runs after " + MAX_WAIT.toSeconds()
                            + " s of real time. Let it return when it is interrupted. To test an application that"
                            + " stops slowly, use a PrimaryListener that calls advance() in onStandby");
                }
            }
            return !isAlive();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the test was interrupted", e);
        }
    }
}
