package dev.coordinator.client;

import dev.coordinator.client.internal.job.DeclaredJob;
import dev.coordinator.client.internal.job.JobIncidents;
import dev.coordinator.client.internal.job.JobScheduler.FailedPart;
import dev.coordinator.client.internal.job.RunEnd;
import dev.coordinator.job.internal.EndedRun;
import dev.coordinator.job.internal.JobBatch.JobDecision;
import dev.coordinator.job.internal.JobRecord.RunResult;
import dev.coordinator.v1.JobIncident;
import dev.coordinator.v1.JobIncidentKind;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** State of one job in one term. Used on the event loop only. */
final class JobState {

    private static final int FAILURES_TO_GIVE_WAY = 3;
    private static final long NEVER = Long.MAX_VALUE;

    private DeclaredJob job;
    private boolean isRemoved;

    /** When to plan it again, in seconds. */
    private long next;

    private OptionalLong awaited = OptionalLong.empty();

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

    /**
     * Returns whether the job waits for another time than after its last plan.
     *
     * @param notBefore the earliest time of the next plan
     */
    boolean planned(JobDecision decision, long notBefore) {
        boolean isNews = !decision.next().equals(awaited);
        awaited = decision.next();
        mustRecordEnd = false;
        next = Math.max(awaited.orElse(NEVER), notBefore);
        return isNews;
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
                case JobStart.StartProgress.RunEnded(RunEnd end, Duration duration) -> {
                    start = Optional.empty();
                    ended(end, open.due(), duration, context);
                }
            }
        });
    }

    private void ended(RunEnd end, long due, Duration duration, JobContext context) {
        RunResult result = end.incident()
                .map(kind -> kind == JobIncidentKind.JOB_INCIDENT_KIND_INTERRUPTED
                        ? RunResult.INTERRUPTED
                        : RunResult.FAILED)
                .orElse(RunResult.OK);
        lastRun = Optional.of(new EndedRun(due, result, duration.toMillis(), end.exitStatus()));
        mustRecordEnd = true;
        if (result == RunResult.OK) {
            failuresInARow = 0;
            return;
        }
        JobIncidentKind kind = end.incident().orElseThrow();
        // The planner reports an interruption too, but it knows nothing of a program's end.
        if (result == RunResult.FAILED || end.exitStatus().isPresent()) {
            failure = Optional.of(
                    JobIncidents.of(job.name(), due, end, context.instance().instanceId())
                            .build());
        }
        if (result == RunResult.FAILED && kind != JobIncidentKind.JOB_INCIDENT_KIND_STOPPED) {
            countFailure(end, kind);
        }
    }

    private void countFailure(RunEnd end, JobIncidentKind kind) {
        failuresInARow =
                end.blamesInstance() ? FAILURES_TO_GIVE_WAY : Math.min(failuresInARow + 1, FAILURES_TO_GIVE_WAY);
        if (kind == JobIncidentKind.JOB_INCIDENT_KIND_TIMED_OUT) {
            latestFailure = "time limit";
        } else {
            latestFailure = end.exitStatus().isPresent()
                    ? "exit status " + end.exitStatus().getAsInt()
                    : end.errorOutput();
        }
    }

    boolean hasStart() {
        return start.isPresent();
    }

    boolean needsWrite() {
        return mustUndo || mustRecordEnd;
    }

    boolean isRemoved() {
        return isRemoved;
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
