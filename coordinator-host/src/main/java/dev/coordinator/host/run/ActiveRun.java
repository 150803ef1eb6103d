package dev.coordinator.host.run;

import dev.coordinator.client.Epoch;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.host.guard.ProcessSpec;
import dev.coordinator.time.Time;
import dev.coordinator.v1.JobIncidentKind;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** One run of a job, from its start until its last process has ended. */
final class ActiveRun {

    private final Instant due;
    private final RunSettings settings;
    private final BooleanSupplier isStopRequested;
    private final Time time;
    private final long startedNanos;
    private final Deque<String> lastErrors = new ArrayDeque<>();

    private Optional<JobIncidentKind> stopCause = Optional.empty();

    ActiveRun(Instant due, RunSettings settings, BooleanSupplier isStopRequested, Time time) {
        this.due = due;
        this.settings = settings;
        this.isStopRequested = isStopRequested;
        this.time = time;
        this.startedNanos = time.nanoTime();
    }

    Instant due() {
        return due;
    }

    /** Returns the process of this run. */
    ProcessSpec process(ProcessSpec program, Epoch epoch) {
        ProcessSpec spec = program.forLease(epoch.toString(), "SCHEDULED").with("COORDINATOR_DUE", due.toString());
        return settings.errorLines() == 0 ? spec : spec.copyingErrorsTo(this::addError);
    }

    /** Whether it has reached its time limit, or an operator wants it stopped. It stays true. */
    boolean mustStop() {
        if (stopCause.isEmpty() && isStopRequested.getAsBoolean()) {
            stopCause = Optional.of(JobIncidentKind.JOB_INCIDENT_KIND_STOPPED);
        } else if (stopCause.isEmpty()
                && remainingTime().filter(Duration::isNegative).isPresent()) {
            stopCause = Optional.of(JobIncidentKind.JOB_INCIDENT_KIND_TIMED_OUT);
        }
        return stopCause.isPresent();
    }

    /** Lets its background work stop, because too many later runs have left work too. */
    void giveWay() {
        stopCause = stopCause.or(() -> Optional.of(JobIncidentKind.JOB_INCIDENT_KIND_INTERRUPTED));
    }

    /** Time until its limit; negative afterwards, and empty without a limit. */
    Optional<Duration> remainingTime() {
        return settings.timeLimit().map(limit -> limit.minus(time.since(startedNanos)));
    }

    /** Why it was cut off, if it was. */
    JobIncidentKind cutOffCause() {
        return stopCause.orElse(JobIncidentKind.JOB_INCIDENT_KIND_INTERRUPTED);
    }

    /** The same, as the end of a sentence about the run. */
    String describeCutOff() {
        return switch (cutOffCause()) {
            case JOB_INCIDENT_KIND_STOPPED -> "was stopped by an operator";
            case JOB_INCIDENT_KIND_TIMED_OUT ->
                "was stopped at its time limit of "
                        + DurationText.write(settings.timeLimit().orElseThrow());
            default -> "was interrupted";
        };
    }

    private synchronized void addError(String line) {
        if (!line.isBlank()) {
            // A line that redraws itself, such as a progress bar, counts with its last state.
            lastErrors.add(line.substring(line.lastIndexOf('\r') + 1));
        }
        if (lastErrors.size() > settings.errorLines()) {
            lastErrors.remove();
        }
    }

    /** The last lines of its standard error. */
    synchronized String errorOutput() {
        return String.join("\n", lastErrors);
    }
}
