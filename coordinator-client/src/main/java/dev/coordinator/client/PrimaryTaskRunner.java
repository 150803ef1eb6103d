package dev.coordinator.client;

import com.google.common.base.Throwables;
import dev.coordinator.client.internal.FailureText;
import dev.coordinator.client.internal.ProcessExit;
import dev.coordinator.client.internal.job.ProcessWatch;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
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

    private final String name;
    private final PrimaryTask task;
    private final LeaseClock clock;
    private final Consumer<WorkEnd> onWorkEnd;
    private final ThreadFactory threads;
    private final Predicate<Epoch> canStart;
    private final ChildProcesses children;
    /** Called when the runner is closed and its task has ended. Until then a release of the lease waits for it. */
    private final Consumer<PrimaryTaskRunner> onEnd;

    private Optional<Epoch> pending = Optional.empty();
    private Optional<Epoch> latest = Optional.empty();
    private Optional<Epoch> interrupted = Optional.empty();
    private Optional<Thread> running = Optional.empty();
    private Optional<ProcessWatch> watch = Optional.empty();
    private CompletableFuture<Void> idle = CompletableFuture.completedFuture(null);
    /** Whether the latest run was asked to stop. */
    private boolean asked;

    private boolean closed;

    PrimaryTaskRunner(
            String name,
            PrimaryTask task,
            ThreadFactory threads,
            LeaseClock clock,
            Predicate<Epoch> canStart,
            ChildProcesses children,
            Consumer<WorkEnd> onWorkEnd,
            Consumer<PrimaryTaskRunner> onEnd) {
        this.name = name;
        this.clock = clock;
        this.onWorkEnd = onWorkEnd;
        this.task = task;
        this.threads = threads;
        this.canStart = canStart;
        this.children = children;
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
        asked = true;
        interrupted = running.isPresent() ? latest : interrupted;
        interruptTask();
        return idle;
    }

    @Override
    public void close() {
        boolean ended;
        synchronized (this) {
            closed = true;
            asked = true;
            pending = Optional.empty();
            interruptTask();
            ended = running.isEmpty();
        }
        if (ended) {
            onEnd.accept(this);
        }
    }

    /**
     * Counts the task as ended if it has called {@link System#exit}. That call never returns, and waits for the shutdown
     * hook that closes the client.
     */
    void endIfExiting() {
        CompletableFuture<Void> done;
        synchronized (this) {
            if (running.filter(ProcessExit::isExiting).isEmpty()) {
                return;
            }
            endWatch();
            done = idle;
        }
        done.complete(null);
    }

    synchronized boolean isRunningOnCurrentThread() {
        return running.filter(Thread.currentThread()::equals).isPresent();
    }

    private void interruptTask() {
        watch.ifPresent(ProcessWatch::beforeInterrupt);
        running.ifPresent(Thread::interrupt);
    }

    private synchronized void beginWatch() {
        watch = Optional.of(children.watch());
    }

    private synchronized void endWatch() {
        watch.ifPresent(ProcessWatch::collect);
        watch = Optional.empty();
    }

    private void startNext() {
        if (closed || pending.isEmpty()) {
            return;
        }
        Epoch epoch = pending.get();
        pending = Optional.empty();
        asked = false;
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
                runTask(epoch);
            } else {
                skipped(epoch);
            }
        } finally {
            finished();
        }
    }

    private void runTask(Epoch epoch) {
        long beginNanos = nanos();
        Optional<Throwable> failure = Optional.empty();
        beginWatch();
        try {
            task.run(epoch);
        } catch (Throwable e) {
            failure = wasAsked() && isInterrupt(e) ? Optional.empty() : Optional.of(e);
        }
        endWatch();
        Duration lasted = Duration.ofNanos(Math.max(0, nanos() - beginNanos));
        WorkEnd end = new WorkEnd(epoch, lasted, wasAsked(), failure.map(FailureText::of));
        onWorkEnd.accept(end);
        if (failure.isPresent()) {
            LOG.log(Level.ERROR, name + " " + end.describe(), failure.get());
        } else {
            LOG.log(Level.INFO, "{0} {1}", name, end.describe());
        }
    }

    private static boolean isInterrupt(Throwable thrown) {
        try {
            return Throwables.getCausalChain(thrown).stream().anyMatch(InterruptedException.class::isInstance);
        } catch (IllegalArgumentException circularCauses) {
            return false;
        }
    }

    private synchronized boolean wasAsked() {
        return asked;
    }

    private long nanos() {
        try {
            return clock.read().earliestNanos();
        } catch (UncheckedIOException e) {
            return 0; // The membership ends anyway.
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
