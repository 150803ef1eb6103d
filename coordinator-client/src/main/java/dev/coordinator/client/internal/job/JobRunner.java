package dev.coordinator.client.internal.job;

import com.google.protobuf.Timestamp;
import dev.coordinator.client.CheckpointException;
import dev.coordinator.client.Checkpoints;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Membership;
import dev.coordinator.client.internal.job.RunHold.Work;
import dev.coordinator.job.internal.JobDefinition;
import dev.coordinator.job.internal.JobNames;
import dev.coordinator.job.internal.JobPlanner;
import dev.coordinator.job.internal.JobPlanner.JobStep;
import dev.coordinator.job.internal.JobRecord;
import dev.coordinator.job.internal.JobRecord.RunResult;
import dev.coordinator.job.internal.JobReportLimits;
import dev.coordinator.job.internal.PastRuns;
import dev.coordinator.job.internal.PastRuns.PastRun;
import dev.coordinator.job.internal.PendingRequests;
import dev.coordinator.time.Time;
import dev.coordinator.v1.BackgroundRuns;
import dev.coordinator.v1.JobDescription;
import dev.coordinator.v1.JobIncident;
import dev.coordinator.v1.JobIncidentKind;
import dev.coordinator.v1.JobSource;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Keeper of the record of one job in one instance. It never blocks, and is used by one thread at a time.
 *
 * <p>While the instance is primary and the job doesn't run, call {@link #advance} about every second. After each call
 * that returns a future, wait for it, and call {@link #settle}. If that returns a due time, run the job, and call {@link
 * #finish} before the lease is released. A run without that call counts as interrupted.
 *
 * <p>It also describes the job to the cluster, and reports its failed, interrupted and missed runs.
 *
 * <p>No run starts while the record can't be written, for example because the pool's checkpoints are full.
 */
public final class JobRunner {

    /** Pause after a write that the cluster has rejected. */
    private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

    private static final CompletableFuture<Void> NO_WRITE = CompletableFuture.completedFuture(null);

    private final Time time;
    private final Consumer<String> warnings;
    private final RunHold hold;
    private JobDefinition job;

    /** That of the membership in the latest call. */
    private JobChannel channel = new JobChannel(report -> {});

    private JobDescription description;
    private Set<Work> background = Set.of();

    /** Incidents to report when the write is confirmed. */
    private List<JobIncident> incidents = List.of();

    private Optional<CompletableFuture<Void>> write = Optional.empty();
    /** Warnings to log when the write is confirmed. */
    private List<String> reports = List.of();
    /** The start that the write contains. */
    private Optional<RunStart> starting = Optional.empty();

    private Optional<RunStart> started = Optional.empty();
    private long startedNanos;
    /** Write that ends or takes back the started run. It is sent again while the checkpoint still shows that start. */
    private Optional<Map<String, String>> ending = Optional.empty();

    /** The checkpoints as last read. */
    private Checkpoints known = Checkpoints.NONE;

    /** The epoch in which the latest {@link #advance} has found nothing to do; empty if it has found something. */
    private Optional<Epoch> idleIn = Optional.empty();

    private Instant rejectedAt = Instant.MIN;
    private String rejection = "";

    /**
     * How a run has gone wrong.
     *
     * @param errorOutput the last lines of its standard error; may be empty
     */
    public record Mishap(JobIncidentKind kind, OptionalInt exitStatus, String errorOutput) {}

    /**
     * Start of a run.
     *
     * @param earlier the history before this run
     * @param undo the write that takes the start back
     * @param isForbidden whether a pause or a hold that forbids this start is known by now
     * @param takeBack sends {@code undo} at once, because a handover may follow before the next call
     */
    private record RunStart(
            JobRecord record,
            PastRun run,
            PastRuns earlier,
            Map<String, String> undo,
            BooleanSupplier isForbidden,
            Runnable takeBack) {}

    public JobRunner(JobDefinition job, Consumer<String> warnings, Time time) {
        this.job = job;
        this.time = time;
        this.hold = new RunHold(time);
        this.description = JobDescription.newBuilder().setName(job.name()).build();
        this.warnings = text -> warnings.accept("Job " + job.name() + ": " + text + ".");
    }

    /**
     * Changes the schedule or the options of the job. Call it between two runs.
     *
     * @throws IllegalArgumentException if the name differs
     */
    public void redefine(JobDefinition changed) {
        if (!changed.name().equals(job.name())) {
            throw new IllegalArgumentException("the job " + job.name() + " can't become " + changed.name());
        }
        job = changed;
    }

    /** Describes a job whose runs can be stopped. The cluster receives that with the next {@link #advance}. */
    public void describe(JobSource source, Optional<Duration> timeLimit) {
        description = description.toBuilder()
                .setSource(source)
                .setTimeLimitMs(timeLimit.orElse(Duration.ZERO).toMillis())
                .setStoppable(true)
                .build();
    }

    /** Reports which runs continue in the background, by their due times. Call it before {@link #finish} of a new one. */
    public void setBackground(Epoch epoch, SortedSet<Instant> dues) {
        background = dues.stream()
                .map(due -> new Work(job.name(), due.getEpochSecond()))
                .collect(Collectors.toSet());
        JobDescription.Builder changed = description.toBuilder().clearBackground();
        if (!dues.isEmpty()) {
            changed.setBackground(BackgroundRuns.newBuilder()
                    .setEpoch(epoch.number())
                    .setCount(dues.size())
                    .setFirstDue(Timestamp.newBuilder().setSeconds(dues.first().getEpochSecond()))
                    .setLastDue(Timestamp.newBuilder().setSeconds(dues.last().getEpochSecond())));
        }
        description = changed.build();
        channel.describe(description);
    }

    /** Reports that the background work of a run was cut off. */
    public void reportBackground(Membership membership, Instant due, Mishap mishap) {
        channel.report(incident(membership, due.getEpochSecond(), mishap)
                .setBackground(true)
                .build());
    }

    /** Whether an operator has asked to stop the run with this due time. */
    public boolean isStopRequested(Instant due) {
        return channel.requests().requests().getStopsList().stream()
                .anyMatch(run -> run.getJob().equals(job.name()) && run.getDue().getSeconds() == due.getEpochSecond());
    }

    /** Sets whether the next runs are held back, as by a drain. */
    public void holdRuns(boolean holds) {
        hold.setOwnHold(holds);
    }

    private boolean isHeld(Checkpoints pool, Epoch epoch) {
        return hold.forbidsStart(channel.requests(), () -> runsOfOtherJobs(pool, epoch), background);
    }

    private Set<Work> runsOfOtherJobs(Checkpoints pool, Epoch epoch) {
        Set<Work> runs = new HashSet<>();
        pool.values().forEach((name, text) -> {
            if (name.startsWith(JobNames.RECORD) && !name.equals(job.checkpoint())) {
                JobRecord.parse(text)
                        .filter(record ->
                                record.epoch() == epoch.number() && record.run().result() == RunResult.RUNNING)
                        .ifPresent(
                                record -> runs.add(new Work(name, record.run().due())));
            }
        });
        return runs;
    }

    /** Commits the start of a run that is due or requested, or another change of the record. The future never fails. */
    public CompletableFuture<?> advance(Membership membership, Epoch epoch) {
        if (membership instanceof JobChannel.Provider provider) {
            channel = provider.jobChannel();
        }
        channel.describe(description);
        idleIn = Optional.empty();
        Instant now = time.instant();
        if (!now.isBefore(rejectedAt) && now.isBefore(rejectedAt.plus(RETRY_DELAY))) {
            return NO_WRITE;
        }
        Optional<Checkpoints> current = read(membership, epoch);
        if (current.isEmpty()) {
            return NO_WRITE;
        }
        known = current.get();
        Optional<String> stored = known.get(job.checkpoint());
        if (ending.isPresent() && stored.flatMap(JobRecord::parse).equals(started.map(RunStart::record))) {
            return commit(membership, epoch, ending.get());
        }
        PendingRequests requests = new PendingRequests(known.values(), job.name());
        Optional<JobStep> step =
                JobPlanner.plan(job, stored, requests, known.mayBeOld(), epoch.number(), now.getEpochSecond());
        boolean isHeld = isHeld(known, epoch);
        if (step.isPresent() && isHeld && step.get().record().run().result() == RunResult.RUNNING) {
            return NO_WRITE;
        }
        if (step.isPresent()) {
            return commitStep(membership, epoch, step.get(), stored.orElse(""), now.getEpochSecond());
        }
        idleIn = Optional.of(epoch);
        return NO_WRITE;
    }

    /** Whether {@link #advance} can wait until the next due time. This is much cheaper than that call. */
    public boolean isIdle(Membership membership) {
        return idleIn.flatMap(epoch -> read(membership, epoch))
                .filter(known::equals)
                .isPresent();
    }

    private CompletableFuture<?> commitStep(Membership membership, Epoch epoch, JobStep step, String before, long now) {
        JobRecord record = step.record();
        PastRuns earlier = PastRuns.parse(before).withoutOpenRun();
        Map<String, String> values = new HashMap<>();
        Map<String, String> undo = new HashMap<>(Map.of(job.checkpoint(), before));
        for (String request : step.followed()) {
            values.put(request + job.name(), "");
            undo.put(request + job.name(), known.get(request + job.name()).orElseThrow());
        }
        if (record.run().result() == RunResult.RUNNING) {
            PastRun run =
                    PastRun.open(record.run().due(), now, membership.member().instanceId(), step.isRequested());
            String text = text(record, earlier.with(run, now));
            boolean mayRunInPause = step.followed().contains(JobNames.RUN);
            BooleanSupplier isForbidden = () -> {
                Checkpoints latest = read(membership, epoch).orElse(known);
                return isHeld(latest, epoch)
                        || (!mayRunInPause && new PendingRequests(latest.values(), job.name()).paused());
            };
            starting = Optional.of(new RunStart(record, run, earlier, undo, isForbidden, () -> {
                var _ = send(membership, epoch, undo);
            }));
            values.put(job.checkpoint(), text);
        } else {
            values.put(job.checkpoint(), text(record, earlier));
        }
        reports = step.reports();
        // An interruption is certain, and travels with the write. Which runs are missed is decided only by its success.
        Map<Boolean, List<JobIncident>> byCertainty = step.incidents().stream()
                .map(lost -> JobIncidents.of(job.name(), lost).build())
                .collect(Collectors.partitioningBy(
                        incident -> incident.getKind() == JobIncidentKind.JOB_INCIDENT_KIND_INTERRUPTED));
        byCertainty.getOrDefault(true, List.of()).forEach(incident -> channel.report(withInstance(incident, earlier)));
        incidents = byCertainty.getOrDefault(false, List.of());
        return commit(membership, epoch, values);
    }

    /** Adds where an interrupted run had started. */
    private static JobIncident withInstance(JobIncident incident, PastRuns history) {
        return history.runs().stream()
                .filter(run -> run.due() == incident.getDue().getSeconds())
                .findFirst()
                .map(run -> incident.toBuilder().setInstanceId(run.instance()).build())
                .orElse(incident);
    }

    /** Commits the end of the run. The future never fails. */
    public CompletableFuture<?> finish(Membership membership, Epoch epoch, boolean succeeded) {
        return succeeded
                ? finish(membership, epoch, true, OptionalInt.empty())
                : fail(
                        membership,
                        epoch,
                        new Mishap(JobIncidentKind.JOB_INCIDENT_KIND_FAILED, OptionalInt.empty(), ""));
    }

    /** Commits the end of a run of a program, which has succeeded if its status is 0. The future never fails. */
    public CompletableFuture<?> finish(Membership membership, Epoch epoch, int exitStatus) {
        return exitStatus == 0
                ? finish(membership, epoch, true, OptionalInt.of(0))
                : fail(
                        membership,
                        epoch,
                        new Mishap(JobIncidentKind.JOB_INCIDENT_KIND_FAILED, OptionalInt.of(exitStatus), ""));
    }

    /** Commits the end of a run that has failed or was stopped on purpose. The future never fails. */
    public CompletableFuture<?> fail(Membership membership, Epoch epoch, Mishap mishap) {
        report(membership, mishap);
        return finish(membership, epoch, false, mishap.exitStatus());
    }

    /** Reports how the current run has gone wrong. Call it before {@link #interrupt}: the next primary knows no details. */
    public void report(Membership membership, Mishap mishap) {
        channel.report(
                incident(membership, started.orElseThrow().run().due(), mishap).build());
    }

    private JobIncident.Builder incident(Membership membership, long due, Mishap mishap) {
        JobIncident.Builder incident = JobIncidents.of(job.name(), mishap.kind(), due)
                .setInstanceId(membership.member().instanceId())
                .setErrorOutput(JobReportLimits.lastOf(mishap.errorOutput(), JobReportLimits.MAX_ERROR_OUTPUT));
        mishap.exitStatus().ifPresent(incident::setExitStatus);
        return incident;
    }

    private CompletableFuture<?> finish(Membership membership, Epoch epoch, boolean succeeded, OptionalInt status) {
        JobRecord end = JobPlanner.finish(
                job, started.orElseThrow().record(), succeeded, time.instant().getEpochSecond());
        PastRuns history = historyAfterRun(end.run().result(), status);
        ending = Optional.of(Map.of(job.checkpoint(), text(end, history)));
        return commit(membership, epoch, ending.get());
    }

    /**
     * Commits the duration and the exit status of a program that was cut off. The next primary reports or repeats the run,
     * as without this call. The future never fails.
     */
    public CompletableFuture<?> interrupt(Membership membership, Epoch epoch, int exitStatus) {
        PastRuns history = historyAfterRun(RunResult.INTERRUPTED, OptionalInt.of(exitStatus));
        String text = text(started.orElseThrow().record(), history);
        return commit(membership, epoch, Map.of(job.checkpoint(), text));
    }

    /** Takes back the start of a run that has not begun, so that the next primary starts it. The future never fails. */
    public CompletableFuture<?> cancel(Membership membership, Epoch epoch) {
        return commit(membership, epoch, started.orElseThrow().undo());
    }

    /** Takes back a start that has not been settled, if there is one. Its write may still be open. The future never fails. */
    public CompletableFuture<?> withdraw(Membership membership, Epoch epoch) {
        Optional<RunStart> start = starting;
        if (start.isEmpty()) {
            return write.orElse(NO_WRITE).exceptionally(reportedLater -> null);
        }
        starting = Optional.empty();
        reports = List.of();
        incidents = List.of();
        return commit(membership, epoch, start.get().undo());
    }

    /** Whether the run that has just started is neither requested by an operator nor a repetition. */
    public boolean isScheduledRun() {
        RunStart start = started.orElseThrow();
        return !start.undo().containsKey(JobNames.RUN + job.name())
                && start.record().run().repeats() == 0;
    }

    /** Takes back the start of a run that another job does in its place. It is never made up. The future never fails. */
    public CompletableFuture<?> skip(Membership membership, Epoch epoch) {
        RunStart start = started.orElseThrow();
        JobRecord record = JobPlanner.skip(
                start.record(),
                JobRecord.parse(start.undo().getOrDefault(job.checkpoint(), "")).orElseThrow());
        ending = Optional.of(Map.of(job.checkpoint(), text(record, start.earlier())));
        return commit(membership, epoch, ending.get());
    }

    /** Deletes the record and the requests of a job that no longer exists. The future never fails. */
    public CompletableFuture<?> remove(Membership membership, Epoch epoch) {
        Map<String, String> values = new HashMap<>();
        for (String prefix : List.of(JobNames.RECORD, JobNames.RUN, JobNames.PAUSE, JobNames.RESUME)) {
            values.put(prefix + job.name(), "");
        }
        return commit(membership, epoch, values);
    }

    /** Reports the outcome of the write that has ended. Returns the due time if it has confirmed a start. */
    public Optional<Instant> settle() {
        boolean hasWritten = write.isPresent();
        CompletableFuture<Void> ended = write.orElse(NO_WRITE);
        List<String> confirmed = reports;
        List<JobIncident> noticed = incidents;
        Optional<RunStart> start = starting;
        incidents = List.of();
        write = Optional.empty();
        reports = List.of();
        starting = Optional.empty();
        try {
            ended.join();
        } catch (CompletionException e) {
            reportFailure(e.getCause() instanceof CheckpointException failure ? failure : e);
            return Optional.empty();
        }
        if (hasWritten) {
            rejection = "";
        }
        if (start.isPresent()) {
            started = start;
            startedNanos = time.nanoTime();
            ending = Optional.empty();
            // The confirmation has brought every earlier change, so no start overtakes a pause or a hold that was
            // committed first.
            if (start.get().isForbidden().getAsBoolean()) {
                start.get().takeBack().run();
                ending = Optional.of(start.get().undo());
                return Optional.empty();
            }
        }
        confirmed.forEach(warnings);
        noticed.forEach(channel::report);
        return start.map(run -> Instant.ofEpochSecond(run.run().due()));
    }

    private PastRuns historyAfterRun(RunResult result, OptionalInt status) {
        RunStart start = started.orElseThrow();
        PastRun run = start.run()
                .ended(result, OptionalLong.of(time.since(startedNanos).toMillis()), status);
        return start.earlier().with(run, time.instant().getEpochSecond());
    }

    private String text(JobRecord record, PastRuns history) {
        return history.addTo(record, time.instant().getEpochSecond());
    }

    private static Optional<Checkpoints> read(Membership membership, Epoch epoch) {
        try {
            return Optional.of(membership.checkpoints(epoch));
        } catch (CheckpointException notPrimary) {
            return Optional.empty();
        }
    }

    private CompletableFuture<?> commit(Membership membership, Epoch epoch, Map<String, String> values) {
        CompletableFuture<Void> sent = send(membership, epoch, values);
        write = Optional.of(sent);
        return sent.exceptionally(reportedLater -> null);
    }

    private static CompletableFuture<Void> send(Membership membership, Epoch epoch, Map<String, String> values) {
        try {
            return membership.writeCheckpointsAsync(epoch, values);
        } catch (CheckpointException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void reportFailure(RuntimeException failure) {
        if (failure instanceof CheckpointException cause
                && (cause.reason() == CheckpointException.Reason.NOT_PRIMARY
                        || cause.reason() == CheckpointException.Reason.OUTCOME_UNKNOWN)) {
            warnings.accept(
                    "its record was not confirmed, and this primary or the next one continues: " + cause.getMessage());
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
