package dev.coordinator.test;

import com.google.protobuf.Timestamp;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.JobEvent;
import dev.coordinator.lease.JobOrders;
import dev.coordinator.lease.ReportedJobs;
import dev.coordinator.lease.ReportedJobs.JobOrigin;
import dev.coordinator.lease.ReportedJobs.ReportedJob;
import dev.coordinator.lease.ReportedJobs.ShownSchedule;
import dev.coordinator.v1.JobDescription;
import dev.coordinator.v1.JobIncident;
import dev.coordinator.v1.JobReport;
import dev.coordinator.v1.JobRequests;
import dev.coordinator.v1.RunToStop;
import dev.coordinator.v1.RunsAtStop;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Mapper between the messages about scheduled jobs and the values of the lease rules. It drops what only operators read. */
final class JobMapper {

    private JobMapper() {}

    static ReportedJobs reported(JobReport report) {
        return new ReportedJobs(
                report.getJobsList().stream().map(JobMapper::job).toList(),
                report.getIncidentsList().stream().map(JobMapper::event).toList(),
                List.of(),
                report.getRevision(),
                report.getOmitRecords());
    }

    private static ReportedJob job(JobDescription job) {
        return new ReportedJob(
                job.getName(),
                JobOrigin.UNKNOWN,
                ShownSchedule.UNKNOWN,
                job.getTimeLimitMs(),
                job.getStoppable(),
                Optional.empty());
    }

    private static JobEvent event(JobIncident incident) {
        return new JobEvent(
                incident.getJob(),
                JobOrigin.UNKNOWN,
                JobEvent.RunOutcome.valueOf(incident.getKind().name().replace("JOB_INCIDENT_KIND_", "")),
                false,
                (incident.hasFirstDue() ? incident.getFirstDue() : incident.getDue()).getSeconds(),
                incident.getDue().getSeconds(),
                Math.max(1, incident.getRuns()),
                incident.getInstanceId().isEmpty()
                        ? Optional.empty()
                        : Optional.of(InstanceId.of(incident.getInstanceId())),
                OptionalInt.empty(),
                incident.getErrorOutput());
    }

    static JobRequests requests(JobOrders orders) {
        JobRequests.Builder requests = JobRequests.newBuilder()
                .setHoldForMs(orders.holdForMillis())
                .setGivesWay(orders.givesWay())
                .setRevision(orders.revision());
        orders.runsMayFinish()
                .map(mayFinish -> mayFinish ? RunsAtStop.RUNS_AT_STOP_FINISH : RunsAtStop.RUNS_AT_STOP_INTERRUPT)
                .ifPresent(requests::setRunsAtStop);
        orders.stops()
                .forEach(run -> requests.addStops(RunToStop.newBuilder()
                        .setJob(run.job())
                        .setDue(Timestamp.newBuilder().setSeconds(run.due()))));
        return requests.build();
    }
}
