package dev.coordinator.server.replication.codec;

import dev.coordinator.journal.v1.StoredJobEvent;
import dev.coordinator.journal.v1.StoredJobReport;
import dev.coordinator.journal.v1.StoredJobSource;
import dev.coordinator.journal.v1.StoredJobState;
import dev.coordinator.journal.v1.StoredRun;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.IncarnationId;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.JobEvent;
import dev.coordinator.lease.JobEvent.RunOutcome;
import dev.coordinator.lease.JobOrders.RunId;
import dev.coordinator.lease.PoolJobState;
import dev.coordinator.lease.PoolJobState.Reporter;
import dev.coordinator.lease.ReportedJobs;
import dev.coordinator.lease.ReportedJobs.Background;
import dev.coordinator.lease.ReportedJobs.JobOrigin;
import dev.coordinator.lease.ReportedJobs.ProblemKind;
import dev.coordinator.lease.ReportedJobs.ReportedJob;
import dev.coordinator.lease.ReportedJobs.ReportedProblem;
import dev.coordinator.lease.ReportedJobs.ShownSchedule;
import java.util.Optional;
import java.util.OptionalInt;

/** Reports and events of scheduled jobs, and the requests for their runs ↔ protobuf messages. */
final class JobCodec {

    private JobCodec() {}

    static StoredJobState encode(PoolJobState state) {
        StoredJobState.Builder out = StoredJobState.newBuilder()
                .setHeldUntilMs(state.heldUntil().millis())
                .setStopsUntilMs(state.stopsUntil().millis());
        state.stops().forEach(run -> out.addStops(encode(run)));
        state.reporters()
                .forEach(reporter -> out.addReporters(StoredJobState.Reporter.newBuilder()
                        .setInstanceId(reporter.instance().value())
                        .setIncarnation(reporter.incarnation().bits())
                        .setReport(encode(reporter.report()))));
        return out.build();
    }

    static PoolJobState decode(StoredJobState in) {
        return new PoolJobState(
                CodecSupport.decodeList(
                        in.getReportersList(),
                        reporter -> new Reporter(
                                InstanceId.of(reporter.getInstanceId()),
                                new IncarnationId(reporter.getIncarnation()),
                                decode(reporter.getReport()))),
                new ClusterTime(in.getHeldUntilMs()),
                CodecSupport.decodeList(in.getStopsList(), JobCodec::decode),
                new ClusterTime(in.getStopsUntilMs()));
    }

    static StoredRun encode(RunId run) {
        return StoredRun.newBuilder().setJob(run.job()).setDue(run.due()).build();
    }

    static RunId decode(StoredRun in) {
        return new RunId(in.getJob(), in.getDue());
    }

    static StoredJobReport encode(ReportedJobs report) {
        StoredJobReport.Builder out =
                StoredJobReport.newBuilder().setRevision(report.revision()).setOmitsRecords(report.omitsRecords());
        report.jobs().forEach(job -> out.addJobs(encode(job)));
        report.events().forEach(event -> out.addEvents(encode(event)));
        report.problems()
                .forEach(problem -> out.addProblems(StoredJobReport.Problem.newBuilder()
                        .setKind(CodecSupport.ordinal(problem.kind()))
                        .setText(problem.text())));
        return out.build();
    }

    static ReportedJobs decode(StoredJobReport in) {
        return new ReportedJobs(
                CodecSupport.decodeList(in.getJobsList(), JobCodec::decode),
                CodecSupport.decodeList(in.getEventsList(), JobCodec::decode),
                CodecSupport.decodeList(
                        in.getProblemsList(),
                        problem -> new ReportedProblem(
                                CodecSupport.enumConstant(ProblemKind.values(), problem.getKind()), problem.getText())),
                in.getRevision(),
                in.getOmitsRecords());
    }

    private static StoredJobReport.Job encode(ReportedJob job) {
        StoredJobReport.Job.Builder out = StoredJobReport.Job.newBuilder()
                .setName(job.name())
                .setSource(encode(job.origin()))
                .setSchedule(job.schedule().text())
                .setTimeZone(job.schedule().zone())
                .setTimeLimitMs(job.timeLimitMillis())
                .setStoppable(job.stoppable());
        job.background()
                .ifPresent(background -> out.setBackground(StoredJobReport.Background.newBuilder()
                        .setEpoch(background.epoch())
                        .setCount(background.count())
                        .setFirstDue(background.firstDue())
                        .setLastDue(background.lastDue())));
        return out.build();
    }

    private static ReportedJob decode(StoredJobReport.Job in) {
        StoredJobReport.Background background = in.getBackground();
        return new ReportedJob(
                in.getName(),
                decode(in.getSource()),
                new ShownSchedule(in.getSchedule(), in.getTimeZone()),
                in.getTimeLimitMs(),
                in.getStoppable(),
                in.hasBackground()
                        ? Optional.of(new Background(
                                background.getEpoch(),
                                background.getCount(),
                                background.getFirstDue(),
                                background.getLastDue()))
                        : Optional.empty());
    }

    static StoredJobEvent encode(JobEvent event) {
        StoredJobEvent.Builder out = StoredJobEvent.newBuilder()
                .setJob(event.job())
                .setSource(encode(event.origin()))
                .setOutcome(CodecSupport.ordinal(event.outcome()))
                .setBackground(event.background())
                .setFirstDue(event.firstDue())
                .setDue(event.due())
                .setRuns(event.runs())
                .setInstanceId(CodecSupport.idText(event.instance()))
                .setErrorOutput(event.errorOutput());
        event.exitStatus().ifPresent(out::setExitStatus);
        return out.build();
    }

    static JobEvent decode(StoredJobEvent in) {
        return new JobEvent(
                in.getJob(),
                decode(in.getSource()),
                CodecSupport.enumConstant(RunOutcome.values(), in.getOutcome()),
                in.getBackground(),
                in.getFirstDue(),
                in.getDue(),
                in.getRuns(),
                CodecSupport.optional(in.getInstanceId(), InstanceId::of),
                in.hasExitStatus() ? OptionalInt.of(in.getExitStatus()) : OptionalInt.empty(),
                in.getErrorOutput());
    }

    private static StoredJobSource encode(JobOrigin origin) {
        return StoredJobSource.newBuilder()
                .setTitle(origin.title())
                .setFile(origin.file())
                .setLine(origin.line())
                .build();
    }

    private static JobOrigin decode(StoredJobSource in) {
        return new JobOrigin(in.getTitle(), in.getFile(), in.getLine());
    }

    /** Whether its texts are valid Unicode, so that decoding returns the same report. */
    static boolean isEncodable(ReportedJobs report) {
        return report.texts().allMatch(CodecSupport::isWellFormed);
    }
}
