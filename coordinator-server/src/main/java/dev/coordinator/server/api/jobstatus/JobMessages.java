package dev.coordinator.server.api.jobstatus;

import com.google.protobuf.Timestamp;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.JobEvent;
import dev.coordinator.lease.JobOrders;
import dev.coordinator.lease.ReportedJobs.Background;
import dev.coordinator.lease.ReportedJobs.JobOrigin;
import dev.coordinator.lease.ReportedJobs.ReportedProblem;
import dev.coordinator.v1.BackgroundRuns;
import dev.coordinator.v1.HostProblem;
import dev.coordinator.v1.HostProblemKind;
import dev.coordinator.v1.JobIncident;
import dev.coordinator.v1.JobIncidentKind;
import dev.coordinator.v1.JobRequests;
import dev.coordinator.v1.JobSource;
import dev.coordinator.v1.RunToStop;
import dev.coordinator.v1.RunsAtStop;
import java.util.List;

/** Converts events of jobs, their origins and the requests for their runs to protobuf messages. */
public final class JobMessages {

    private JobMessages() {}

    public static JobIncident incident(JobEvent event) {
        JobIncident.Builder message = JobIncident.newBuilder()
                .setJob(event.job())
                .setSource(source(event.origin()))
                .setKind(JobIncidentKind.valueOf(
                        "JOB_INCIDENT_KIND_" + event.outcome().name()))
                .setBackground(event.background())
                .setDue(time(event.due()))
                .setFirstDue(time(event.firstDue()))
                .setRuns(event.runs())
                .setInstanceId(event.instance().map(InstanceId::value).orElse(""))
                .setErrorOutput(event.errorOutput());
        event.exitStatus().ifPresent(message::setExitStatus);
        return message.build();
    }

    public static JobRequests requests(JobOrders orders) {
        JobRequests.Builder message = JobRequests.newBuilder()
                .setHoldForMs(orders.holdForMillis())
                .setNoStandbyWithoutDoubt(orders.noStandbyWithoutDoubt())
                .setGivesWay(orders.givesWay())
                .setRevision(orders.revision());
        orders.runsMayFinish()
                .map(mayFinish -> mayFinish ? RunsAtStop.RUNS_AT_STOP_FINISH : RunsAtStop.RUNS_AT_STOP_INTERRUPT)
                .ifPresent(message::setRunsAtStop);
        orders.stops()
                .forEach(run -> message.addStops(
                        RunToStop.newBuilder().setJob(run.job()).setDue(time(run.due()))));
        return message.build();
    }

    public static JobSource source(JobOrigin origin) {
        return JobSource.newBuilder()
                .setTitle(origin.title())
                .setFile(origin.file())
                .setLine(origin.line())
                .build();
    }

    public static BackgroundRuns background(Background background) {
        return BackgroundRuns.newBuilder()
                .setEpoch(background.epoch())
                .setCount(background.count())
                .setFirstDue(time(background.firstDue()))
                .setLastDue(time(background.lastDue()))
                .build();
    }

    public static Timestamp time(long seconds) {
        return Timestamp.newBuilder().setSeconds(seconds).build();
    }

    public static List<HostProblem> problems(List<ReportedProblem> problems) {
        return problems.stream()
                .map(problem -> HostProblem.newBuilder()
                        .setKind(HostProblemKind.valueOf(
                                "HOST_PROBLEM_KIND_" + problem.kind().name()))
                        .setText(problem.text())
                        .build())
                .toList();
    }
}
