package dev.coordinator.client;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.coordinator.client.internal.FailureText;
import dev.coordinator.client.internal.job.DeclaredJob;
import dev.coordinator.client.internal.job.ProgramRun;
import dev.coordinator.client.internal.job.RunEnd;
import dev.coordinator.v1.JobIncidentKind;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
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

        record RunEnded(RunEnd end, Duration duration) implements StartProgress {}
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
            if (result instanceof ProgramRun.Launcher launcher) {
                run.leaveThread();
                launcher.launch(new LaunchedRun(run));
                return;
            }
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
        if (!(progress instanceof StartProgress.Open)) {
            context.wake().run(); // A program was recorded earlier, but its background is no longer to be shown.
            return;
        }
        run.failure()
                .filter(_ -> job.executor().isEmpty())
                .ifPresent(failure -> LOG.log(
                        Level.ERROR,
                        "%s epoch=%s the run of the job %s for %s has failed"
                                .formatted(context.instance(), epoch, job.name(), Instant.ofEpochSecond(due)),
                        failure));
        Optional<JobIncidentKind> incident = run.interruption()
                .map(Run.Interruption::incident)
                .or(() -> run.failure().map(_ -> JobIncidentKind.JOB_INCIDENT_KIND_FAILED));
        record(
                run,
                new RunEnd(
                        incident,
                        OptionalInt.empty(),
                        run.failure().map(FailureText::of).orElse(""),
                        false));
    }

    private void record(Run run, RunEnd end) {
        reach(new StartProgress.RunEnded(end, run.age(context.time().nanoTime())));
    }

    private void reach(StartProgress next) {
        progress = next;
        context.wake().run();
    }

    private final class LaunchedRun implements ProgramRun {

        private final Run run;

        LaunchedRun(Run run) {
            this.run = run;
        }

        @Override
        public Epoch epoch() {
            return epoch;
        }

        @Override
        public Instant due() {
            return Instant.ofEpochSecond(due);
        }

        @Override
        public CompletableFuture<JobIncidentKind> interruption() {
            return run.interrupted();
        }

        @Override
        public void cancel() {
            reach(new StartProgress.Cancelled());
            end();
        }

        @Override
        public void record(RunEnd end) {
            JobStart.this.record(run, end);
        }

        @Override
        public void continueInBackground() {
            run.continueInBackground();
        }

        @Override
        public void end() {
            run.end(Optional.empty());
        }
    }
}
