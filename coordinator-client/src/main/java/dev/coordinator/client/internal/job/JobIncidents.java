package dev.coordinator.client.internal.job;

import com.google.protobuf.Timestamp;
import dev.coordinator.job.internal.JobReportLimits;
import dev.coordinator.job.internal.LostRuns;
import dev.coordinator.job.internal.LostRuns.InterruptedRun;
import dev.coordinator.job.internal.LostRuns.MissedRuns;
import dev.coordinator.v1.JobIncident;
import dev.coordinator.v1.JobIncidentKind;

/** Factory of the messages about runs that have gone wrong. */
public final class JobIncidents {

    private JobIncidents() {}

    public static JobIncident.Builder of(String job, LostRuns lost) {
        return switch (lost) {
            case InterruptedRun(long due) -> of(job, JobIncidentKind.JOB_INCIDENT_KIND_INTERRUPTED, due);
            case MissedRuns(long firstDue, long lastDue, int count) ->
                of(job, JobIncidentKind.JOB_INCIDENT_KIND_MISSED, lastDue)
                        .setFirstDue(Timestamp.newBuilder().setSeconds(firstDue))
                        .setRuns(count);
        };
    }

    /** Returns the message about a run that has not succeeded on this instance. */
    public static JobIncident.Builder of(String job, long due, RunEnd end, String instance) {
        JobIncident.Builder incident = of(job, end.incident().orElseThrow(), due)
                .setInstanceId(instance)
                .setErrorOutput(JobReportLimits.lastOf(end.errorOutput(), JobReportLimits.MAX_ERROR_OUTPUT));
        end.exitStatus().ifPresent(incident::setExitStatus);
        return incident;
    }

    private static JobIncident.Builder of(String job, JobIncidentKind kind, long due) {
        return JobIncident.newBuilder()
                .setJob(job)
                .setKind(kind)
                .setDue(Timestamp.newBuilder().setSeconds(due));
    }
}
