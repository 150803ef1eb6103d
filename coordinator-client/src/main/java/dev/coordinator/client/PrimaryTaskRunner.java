package dev.coordinator.client;

import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Runner of one {@link PrimaryTask}: runs it on its own thread once per epoch, and once more if a stop interrupted it
 * and was then cancelled.
 */
final class PrimaryTaskRunner implements Registration {

    private static final BackgroundLog LOG = new BackgroundLog(PrimaryTaskRunner.class);

    private final PrimaryTask task;
    private final ThreadFactory threads;
    private final Predicate<Epoch> canStart;
    /** Called when the runner is closed and its task has ended. Until then a release of the lease waits for it. */
    private final Consumer<PrimaryTaskRunner> onEnd;

    private Optional<Epoch> pending = Optional.empty();
    private Optional<Epoch> latest = Optional.empty();
    private Optional<Epoch> interrupted = Optional.empty();
    private Optional<Thread> running = Optional.empty();
    private CompletableFuture<Void> idle = CompletableFuture.completedFuture(null);
    private boolean closed;

    PrimaryTaskRunner(
            PrimaryTask task, ThreadFactory threads, Predicate<Epoch> canStart, Consumer<PrimaryTaskRunner> onEnd) {
        this.task = task;
        this.threads = threads;
        this.canStart = canStart;
        this.onEnd = onEnd;
    }

    synchronized void start(Epoch epoch) {
        if (latest.filter(epoch::equals).isPresent()) {
            return;
        }
        latest = Optional.of(epoch);
        pending = latest;
        if (running.isEmpty()) {
            startNext();
        }
    }

    /** The stop was cancelled: runs the task again if the stop interrupted it, but not if it had ended before. */
    synchronized void resume(Epoch epoch) {
        if (interrupted.filter(epoch::equals).isPresent()) {
            interrupted = Optional.empty();
            pending = Optional.of(epoch);
            if (running.isEmpty()) {
                startNext();
            }
        }
    }

    /** Interrupts the task; completes when it has ended. */
    synchronized CompletableFuture<Void> stop() {
        pending = Optional.empty();
        interrupted = running.isPresent() ? latest : interrupted;
        running.ifPresent(Thread::interrupt);
        return idle;
    }

    @Override
    public void close() {
        boolean ended;
        synchronized (this) {
            closed = true;
            pending = Optional.empty();
            running.ifPresent(Thread::interrupt);
            ended = running.isEmpty();
        }
        if (ended) {
            onEnd.accept(this);
        }
    }

    synchronized boolean isRunningOnCurrentThread() {
        return running.filter(Thread.currentThread()::equals).isPresent();
    }

    private void startNext() {
        if (closed || pending.isEmpty()) {
            return;
        }
        Epoch epoch = pending.get();
        pending = Optional.empty();
        idle = new CompletableFuture<>();
        Thread thread = threads.newThread(() -> run(epoch));
        thread.setName("coordinator-primary-" + epoch);
        thread.setDaemon(true);
        running = Optional.of(thread);
        thread.start();
    }

    private void run(Epoch epoch) {
        try {
            if (canStart.test(epoch)) {
                task.run(epoch);
            } else {
                skipped(epoch);
            }
        } catch (InterruptedException e) {
            LOG.log(Level.DEBUG, "epoch={0} the task for the primary was interrupted", epoch);
        } catch (Throwable e) {
            LOG.log(Level.ERROR, "epoch=" + epoch + " the task for the primary failed", e);
        } finally {
            finished();
        }
    }

    /** The task was not started because the primary is being stopped. It has to run if that is cancelled. */
    private synchronized void skipped(Epoch epoch) {
        if (canStart.test(epoch)) {
            pending = Optional.of(epoch); // The stop was cancelled in the meantime.
        } else {
            interrupted = Optional.of(epoch);
        }
    }

    private void finished() {
        CompletableFuture<Void> done;
        boolean ended;
        synchronized (this) {
            done = idle;
            running = Optional.empty();
            startNext();
            ended = closed;
        }
        done.complete(null);
        if (ended) {
            onEnd.accept(this);
        }
    }
}
