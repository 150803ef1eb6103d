package dev.coordinator.client;

import dev.coordinator.client.internal.FailureText;
import dev.coordinator.client.internal.job.DeclaredJob;
import dev.coordinator.client.internal.job.JobIncidents;
import dev.coordinator.client.internal.job.JobScheduler.FailedPart;
import dev.coordinator.job.internal.EndedRun;
import dev.coordinator.job.internal.JobBatch.JobDecision;
import dev.coordinator.job.internal.JobRecord.RunResult;
import dev.coordinator.v1.JobIncident;
import dev.coordinator.v1.JobIncidentKind;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** State of one job in one term. Used on the event loop only. */
final class JobState {

    private static final int FAILURES_TO_GIVE_WAY = 3;
    private static final long NEVER = Long.MAX_VALUE;

    private DeclaredJob job;
    private boolean isRemoved;

    /** When to plan it again, in seconds. */
    private long next;

    private Optional<JobStart> start = Optional.empty();
    /** The write that takes the latest start back. */
    private Map<String, String> undo = Map.of();

    private boolean mustUndo;
    private Optional<EndedRun> lastRun = Optional.empty();
    private boolean mustRecordEnd;
    private Optional<JobIncident> failure = Optional.empty();
    private int failuresInARow;
    private String latestFailure = "";

    JobState(DeclaredJob job) {
        this.job = job;
    }

    DeclaredJob job() {
        return job;
    }

    /** @param declared empty if the job was removed */
    void declare(Optional<DeclaredJob> declared) {
        isRemoved = declared.isEmpty();
        job = declared.orElse(job);
        planAgain();
    }

    void planAgain() {
        next = 0;
    }

    long next() {
        return next;
    }

    boolean needsPlan(boolean admitsRuns, long now) {
        return start.isEmpty() && !mustUndo && (mustRecordEnd || (admitsRuns && !isRemoved && next <= now));
    }

    /** An end has a write of its own, so that taking a start back never reopens the run before it. */
    boolean mustRecordEnd() {
        return mustRecordEnd;
    }

    Optional<EndedRun> lastRun() {
        return lastRun;
    }

    /** Returns the incident of a failed run once. */
    Optional<JobIncident> takeFailure() {
        Optional<JobIncident> taken = failure;
        failure = Optional.empty();
        return taken;
    }

    /** @param notBefore the earliest time of the next plan */
    void planned(JobDecision decision, long notBefore) {
        mustRecordEnd = false;
        next = Math.max(decision.next().orElse(NEVER), notBefore);
    }

    void started(JobStart confirmed, Map<String, String> undoing) {
        start = Optional.of(confirmed);
        undo = undoing;
    }

    /** Returns the write that must take a start back; empty if there is none. */
    Map<String, String> undo() {
        return mustUndo ? undo : Map.of();
    }

    void undone() {
        mustUndo = false;
    }

    /** Cancels a start that still waits for its thread, unless it may run, and notes the end of one that has ended. */
    void followStart(boolean admitsRuns, long now, JobContext context) {
        start.ifPresent(open -> {
            if (!admitsRuns || isRemoved) {
                open.cancel();
            }
            switch (open.progress()) {
                case JobStart.StartProgress.Open _ -> {}
                case JobStart.StartProgress.Cancelled _ -> {
                    start = Optional.empty();
                    mustUndo = !undo.isEmpty();
                    next = now + 1;
                }
                case JobStart.StartProgress.RunEnded(Run run) -> {
                    start = Optional.empty();
                    ended(run, open.due(), context);
                }
            }
        });
    }

    private void ended(Run run, long due, JobContext context) {
        String errorType = run.failure().map(FailureText::of).orElse("");
        Optional<JobIncidentKind> incident = run.interruption()
                .map(JobState::incidentOf)
                .or(() -> run.failure().map(_ -> JobIncidentKind.JOB_INCIDENT_KIND_FAILED));
        RunResult result = incident.map(kind -> kind == JobIncidentKind.JOB_INCIDENT_KIND_INTERRUPTED
                        ? RunResult.INTERRUPTED
                        : RunResult.FAILED)
                .orElse(RunResult.OK);
        long millis = run.age(context.time().nanoTime()).toMillis();
        lastRun = Optional.of(new EndedRun(due, result, millis, OptionalInt.empty()));
        mustRecordEnd = true;
        if (result == RunResult.OK) {
            failuresInARow = 0;
        } else if (result == RunResult.FAILED) {
            JobIncidentKind kind = incident.orElseThrow();
            failure = Optional.of(JobIncidents.of(job.name(), kind, due)
                    .setInstanceId(context.instance().instanceId())
                    .setErrorOutput(errorType)
                    .build());
            if (kind != JobIncidentKind.JOB_INCIDENT_KIND_STOPPED) {
                failuresInARow = Math.min(failuresInARow + 1, FAILURES_TO_GIVE_WAY);
                latestFailure = run.wasInterrupted() ? "time limit" : errorType;
            }
        }
    }

    private static JobIncidentKind incidentOf(Run.Interruption cause) {
        return switch (cause) {
            case TIME_LIMIT -> JobIncidentKind.JOB_INCIDENT_KIND_TIMED_OUT;
            case OPERATOR -> JobIncidentKind.JOB_INCIDENT_KIND_STOPPED;
            case URGENT_MOVE, LEASE_ENDED, PLATFORM -> JobIncidentKind.JOB_INCIDENT_KIND_INTERRUPTED;
        };
    }

    boolean hasStart() {
        return start.isPresent();
    }

    boolean needsWrite() {
        return mustUndo || mustRecordEnd;
    }

    boolean isObsolete() {
        return isRemoved && !hasStart() && !needsWrite();
    }

    Optional<FailedPart> asBrokenPart() {
        return failuresInARow == FAILURES_TO_GIVE_WAY
                ? Optional.of(new FailedPart(job.name(), true, latestFailure))
                : Optional.empty();
    }
}
