package dev.coordinator.client.internal.job;

import dev.coordinator.client.CheckpointException;
import dev.coordinator.client.Checkpoints;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Membership;
import dev.coordinator.client.internal.job.JobPlanner.JobStep;
import dev.coordinator.client.internal.job.JobRecord.RunResult;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/**
 * Keeper of the record of one job in one instance. It never blocks, and is used by one thread at a time.
 *
 * <p>While the instance is primary and the job doesn't run, call {@link #advance} about every second. After each call
 * that returns a future, wait for it, and call {@link #settle}. If that returns a due time, run the job, and call {@link
 * #finish} before the lease is released. A run without that call counts as interrupted.
 */
public final class JobRunner {

    /** Pause after a write that the cluster has rejected. */
    private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

    private static final CompletableFuture<Void> NO_WRITE = CompletableFuture.completedFuture(null);

    private final JobDefinition job;
    private final Time time;
    private final Consumer<String> warnings;

    private CompletableFuture<Void> write = NO_WRITE;
    private Optional<JobStep> pending = Optional.empty();
    /** The record before the latest start. */
    private String beforeStart = "";

    private Optional<JobRecord> started = Optional.empty();
    /** End of the started run. It is written again while the checkpoint still shows that start. */
    private Optional<JobRecord> finished = Optional.empty();

    private Instant rejectedAt = Instant.MIN;
    private String rejection = "";

    public JobRunner(JobDefinition job, Consumer<String> warnings, Time time) {
        this.job = job;
        this.time = time;
        this.warnings = text -> warnings.accept("Job " + job.name() + ": " + text + ".");
    }

    /** Commits the start of a run that is due, or another change of the record. The future never fails. */
    public CompletableFuture<?> advance(Membership membership, Epoch epoch) {
        Instant now = time.instant();
        if (!now.isBefore(rejectedAt) && now.isBefore(rejectedAt.plus(RETRY_DELAY))) {
            return NO_WRITE;
        }
        Checkpoints checkpoints;
        try {
            checkpoints = membership.checkpoints(epoch);
        } catch (CheckpointException notPrimary) {
            return NO_WRITE;
        }
        Optional<String> stored = checkpoints.get(job.checkpoint());
        pending = finished.filter(end -> stored.equals(started.map(JobRecord::toJson)))
                .map(end -> new JobStep(end, List.of()))
                .or(() -> JobPlanner.plan(job, stored, checkpoints.mayBeOld(), epoch.number(), now.getEpochSecond()));
        beforeStart = stored.orElse("");
        return pending.isEmpty()
                ? NO_WRITE
                : commit(membership, epoch, pending.get().record().toJson());
    }

    /** Commits the end of the run. The future never fails. */
    public CompletableFuture<?> finish(Membership membership, Epoch epoch, boolean succeeded) {
        JobRecord end = JobPlanner.finish(
                job, started.orElseThrow(), succeeded, time.instant().getEpochSecond());
        finished = Optional.of(end);
        return commit(membership, epoch, end.toJson());
    }

    /** Commits the end of a run of a program, which has succeeded if its status is 0. The future never fails. */
    public CompletableFuture<?> finish(Membership membership, Epoch epoch, int exitStatus) {
        return finish(membership, epoch, exitStatus == 0);
    }

    /** Takes back the start of a run that has not begun, so that the next primary starts it. The future never fails. */
    public CompletableFuture<?> cancel(Membership membership, Epoch epoch) {
        return commit(membership, epoch, beforeStart);
    }

    /** Reports the outcome of the write that has ended. Returns the due time if it has confirmed a start. */
    public Optional<Instant> settle() {
        CompletableFuture<Void> ended = write;
        Optional<JobStep> step = pending;
        write = NO_WRITE;
        pending = Optional.empty();
        try {
            ended.join();
        } catch (CompletionException e) {
            reportFailure(e.getCause() instanceof CheckpointException failure ? failure : e);
            return Optional.empty();
        }
        step.ifPresent(confirmed -> {
            rejection = "";
            confirmed.reports().forEach(warnings);
        });
        Optional<JobRecord> start =
                step.map(JobStep::record).filter(record -> record.run().result() == RunResult.RUNNING);
        if (start.isPresent()) {
            started = start;
            finished = Optional.empty();
        }
        return start.map(record -> Instant.ofEpochSecond(record.run().due()));
    }

    private CompletableFuture<?> commit(Membership membership, Epoch epoch, String value) {
        try {
            write = membership.writeCheckpointsAsync(epoch, Map.of(job.checkpoint(), value));
        } catch (CheckpointException e) {
            write = CompletableFuture.failedFuture(e);
        }
        return write.exceptionally(reportedLater -> null);
    }

    private void reportFailure(RuntimeException failure) {
        if (failure instanceof CheckpointException known
                && (known.reason() == CheckpointException.Reason.NOT_PRIMARY
                        || known.reason() == CheckpointException.Reason.OUTCOME_UNKNOWN)) {
            warnings.accept(
                    "its record was not confirmed, and this primary or the next one continues: " + known.getMessage());
            return;
        }
        rejectedAt = time.instant();
        String message = String.valueOf(failure.getMessage());
        if (!message.equals(rejection)) {
            rejection = message;
            warnings.accept("no run starts until its checkpoint " + job.checkpoint() + " can be written: " + message);
        }
    }
}
