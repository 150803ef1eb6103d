package dev.coordinator.test;

import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/**
 * Thread that runs a task or a job of the primary. It runs in real time, so simulated time must not pass between its start and
 * that of a task, nor between its interrupt and its end, nor during a job. The exception is a wait for a write of checkpoints
 * or for simulated time.
 */
final class TaskThread extends Thread {

    private static final Duration MAX_WAIT = Duration.ofSeconds(10);
    private static final Duration POLL = Duration.ofMillis(1);

    private final Time realTime;
    private final CountDownLatch started = new CountDownLatch(1);
    private volatile boolean mustEnd;
    private volatile CompletableFuture<Boolean> sleep = CompletableFuture.completedFuture(true);
    private volatile CompletableFuture<?> awaited = CompletableFuture.completedFuture(null);

    TaskThread(Runnable job, Time realTime) {
        super(job);
        this.realTime = realTime;
    }

    static TaskThread ofJob(Runnable job, Time realTime) {
        TaskThread thread = new TaskThread(job, realTime);
        thread.mustEnd = true;
        thread.setStarted();
        return thread;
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

    /** Blocks this thread until simulated time has passed. */
    void sleep(VirtualTime time, Duration duration) throws InterruptedException {
        CompletableFuture<Boolean> slept = new CompletableFuture<>();
        time.add(duration, () -> slept.complete(true));
        sleep = slept;
        if (isInterrupted() || !slept.join()) {
            slept.complete(false);
            Thread.interrupted();
            throw new InterruptedException("the sleep was interrupted");
        }
    }

    @Override
    public void interrupt() {
        mustEnd = true;
        super.interrupt();
        sleep.complete(false);
    }

    private boolean runs() {
        return isAlive() && awaited.isDone() && sleep.isDone();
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
                    throw new IllegalStateException("the thread " + getName() + " still runs after "
                            + MAX_WAIT.toSeconds()
                            + " s of real time. A job must end, and a task must return when it is"
                            + " interrupted. To test one that is slow, let it call cluster.sleep()");
                }
            }
            return !isAlive();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the test was interrupted", e);
        }
    }
}
