package dev.coordinator.client.internal.job;

import dev.coordinator.v1.JobIncidentKind;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * How a run has ended. All readers of the pool see it.
 *
 * @param incident empty after a success
 * @param errorOutput the type of its exception, or the last lines of its standard error; may be empty
 * @param blamesInstance whether it has probably failed only on this instance, which then gives way without further failures
 */
public record RunEnd(
        Optional<JobIncidentKind> incident, OptionalInt exitStatus, String errorOutput, boolean blamesInstance) {

    /** Returns the end of a program that has exited without being stopped. */
    public static RunEnd exited(int status, String errorOutput, boolean blamesInstance) {
        Optional<JobIncidentKind> incident =
                status == 0 ? Optional.empty() : Optional.of(JobIncidentKind.JOB_INCIDENT_KIND_FAILED);
        return new RunEnd(incident, OptionalInt.of(status), errorOutput, blamesInstance);
    }

    /** Returns the end of a program that was stopped. */
    public static RunEnd cutOff(ProgramRun run, OptionalInt status, String errorOutput) {
        return new RunEnd(Optional.of(run.causeOfStop()), status, errorOutput, false);
    }
}
