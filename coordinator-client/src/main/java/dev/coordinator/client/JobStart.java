package dev.coordinator.client;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.coordinator.client.internal.job.DeclaredJob;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Start of a job that the cluster has confirmed. It either becomes a run or is cancelled. Thread-safe. */
final class JobStart {

    private static final BackgroundLog LOG = new BackgroundLog(JobStart.class);

    sealed interface StartProgress {

        /** It waits for its thread, or runs. */
        record Open() implements StartProgress {}

        /** It will never run. */
        record Cancelled() implements StartProgress {}

        record RunEnded(Run run) implements StartProgress {}
    }

    private final DeclaredJob job;
    private final Epoch epoch;
    private final long due;
    private final JobContext context;
    private final AtomicBoolean isDecided = new AtomicBoolean();
    private volatile StartProgress progress = new StartProgress.Open();

    JobStart(DeclaredJob job, Epoch epoch, long due, JobContext context) {
        this.job = job;
        this.epoch = epoch;
        this.due = due;
        this.context = context;
    }

    long due() {
        return due;
    }

    StartProgress progress() {
        return progress;
    }

    /** An executor of the application may block, so the event loop doesn't call it. */
    void submit() {
        job.executor()
                .ifPresentOrElse(
                        executor -> context.ownThreads().execute(() -> submitTo(executor)),
                        () -> submitTo(this::startThread));
    }

    private void submitTo(Executor executor) {
        try {
            executor.execute(this::begin);
        } catch (RuntimeException | OutOfMemoryError e) {
            LOG.log(Level.WARNING, "{0} the job {1} has no thread yet: {2}", context.instance(), job.name(), e);
            cancel();
        }
    }

    private void startThread(Runnable task) {
        Thread thread = context.jobThreads().newThread(task);
        thread.setName("coordinator-job-" + job.name());
        thread.setDaemon(true);
        thread.start();
    }

    /** Does nothing if the run has begun. */
    void cancel() {
        if (isDecided.compareAndSet(false, true)) {
            reach(new StartProgress.Cancelled());
        }
    }

    private void begin() {
        if (isDecided.compareAndSet(false, true)) {
            context.gate()
                    .begin(epoch, new Run.RunSubject(job.name(), OptionalLong.of(due), job.timeLimit()))
                    .ifPresentOrElse(this::perform, () -> reach(new StartProgress.Cancelled()));
        }
    }

    private void perform(Run run) {
        var _ = run.ended().thenRun(() -> ended(run));
        try {
            Object result = new JobRun(run, Instant.ofEpochSecond(due)).call(job.body());
            if (result instanceof CompletionStage<?> stage) {
                run.leaveThread();
                var _ = stage.whenComplete((_, failure) -> run.end(causeOf(failure)));
                return;
            }
            if (result instanceof Future<?> future) {
                Uninterruptibles.getUninterruptibly(future); // A cancellation would not wait for its thread.
            }
            run.end(Optional.empty());
        } catch (Throwable failure) {
            run.end(causeOf(failure));
        }
    }

    private static Optional<Throwable> causeOf(@Nullable Throwable failure) {
        boolean isWrapped = failure instanceof CompletionException || failure instanceof ExecutionException;
        return Optional.ofNullable(failure)
                .map(thrown -> isWrapped && thrown.getCause() != null ? thrown.getCause() : thrown);
    }

    private void ended(Run run) {
        run.failure()
                .filter(_ -> job.executor().isEmpty())
                .ifPresent(failure -> LOG.log(
                        Level.ERROR,
                        "%s epoch=%s the run of the job %s for %s has failed"
                                .formatted(context.instance(), epoch, job.name(), Instant.ofEpochSecond(due)),
                        failure));
        reach(new StartProgress.RunEnded(run));
    }

    private void reach(StartProgress next) {
        progress = next;
        context.wake().run();
    }
}
