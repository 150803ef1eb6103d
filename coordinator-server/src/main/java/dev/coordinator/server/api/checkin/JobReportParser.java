package dev.coordinator.server.api.checkin;

import com.google.protobuf.Timestamp;
import dev.coordinator.job.internal.JobLabels.AnnouncedSchedule;
import dev.coordinator.job.internal.JobNames;
import dev.coordinator.job.internal.JobReportLimits;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.JobEvent;
import dev.coordinator.lease.JobEvent.RunOutcome;
import dev.coordinator.lease.ReportedJobs;
import dev.coordinator.lease.ReportedJobs.Background;
import dev.coordinator.lease.ReportedJobs.JobOrigin;
import dev.coordinator.lease.ReportedJobs.ProblemKind;
import dev.coordinator.lease.ReportedJobs.ReportedJob;
import dev.coordinator.lease.ReportedJobs.ReportedProblem;
import dev.coordinator.lease.ReportedJobs.ShownSchedule;
import dev.coordinator.server.api.call.FieldViolations;
import dev.coordinator.v1.BackgroundRuns;
import dev.coordinator.v1.HostProblem;
import dev.coordinator.v1.JobDescription;
import dev.coordinator.v1.JobIncident;
import dev.coordinator.v1.JobIncidentKind;
import dev.coordinator.v1.JobReport;
import dev.coordinator.v1.JobSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Parser of the report about jobs in a check-in. A report only informs operators, and must not cost a lease. So what is
 * invalid, unknown or beyond a limit is shortened or dropped, and never rejected. {@link JobDefinitionParser} has
 * checked the schedules that a node plans.
 */
final class JobReportParser {

    private JobReportParser() {}

    static ReportedJobs parse(JobReport report) {
        List<ReportedJob> jobs = report.getJobsList().stream()
                .limit(JobReportLimits.MAX_JOBS)
                .filter(job -> JobNames.isValid(job.getName()))
                .map(JobReportParser::job)
                .toList();
        return new ReportedJobs(
                jobs,
                report.getIncidentsList().stream()
                        .flatMap(incident -> event(incident, jobs).stream())
                        .limit(JobReportLimits.MAX_INCIDENTS)
                        .toList(),
                report.getProblemsList().stream()
                        .flatMap(problem -> problem(problem).stream())
                        .limit(JobReportLimits.MAX_PROBLEMS)
                        .toList(),
                report.getRevision(),
                report.getOmitRecords());
    }

    private static ReportedJob job(JobDescription job) {
        JobSource source = job.getSource();
        BackgroundRuns runs = job.getBackground();
        boolean hasBackground = runs.getCount() > 0 && isValid(runs.getFirstDue()) && isValid(runs.getLastDue());
        return new ReportedJob(
                job.getName(),
                new JobOrigin(
                        JobReportLimits.firstOf(source.getTitle(), JobReportLimits.MAX_TITLE),
                        JobReportLimits.lastOf(source.getFile().replace('\n', ' '), JobReportLimits.MAX_FILE),
                        Math.max(0, source.getLine())),
                schedule(job),
                Math.max(0, job.getTimeLimitMs()),
                job.getStoppable(),
                hasBackground
                        ? Optional.of(new Background(
                                runs.getEpoch(),
                                runs.getCount(),
                                runs.getFirstDue().getSeconds(),
                                runs.getLastDue().getSeconds()))
                        : Optional.empty());
    }

    private static ShownSchedule schedule(JobDescription job) {
        AnnouncedSchedule schedule = JobDefinitionParser.isPlannedByNode(job)
                ? JobDefinitionParser.parse(job).announced()
                : new AnnouncedSchedule(
                        job.getSchedule().getText(), job.getSchedule().getTimeZone());
        return new ShownSchedule(
                JobReportLimits.firstOf(schedule.text(), JobReportLimits.MAX_SCHEDULE),
                JobReportLimits.firstOf(schedule.zone(), JobReportLimits.MAX_ZONE));
    }

    private static Optional<JobEvent> event(JobIncident incident, List<ReportedJob> jobs) {
        if (!JobNames.isValid(incident.getJob()) || !isValid(incident.getDue())) {
            return Optional.empty();
        }
        long due = incident.getDue().getSeconds();
        return outcome(incident.getKind())
                .map(outcome -> new JobEvent(
                        incident.getJob(),
                        jobs.stream()
                                .filter(job -> job.name().equals(incident.getJob()))
                                .findFirst()
                                .map(ReportedJob::origin)
                                .orElse(JobOrigin.UNKNOWN),
                        outcome,
                        incident.getBackground(),
                        isValid(incident.getFirstDue())
                                ? Math.min(due, incident.getFirstDue().getSeconds())
                                : due,
                        due,
                        Math.max(1, incident.getRuns()),
                        instance(incident.getInstanceId()),
                        incident.hasExitStatus() ? OptionalInt.of(incident.getExitStatus()) : OptionalInt.empty(),
                        JobReportLimits.lastOf(incident.getErrorOutput(), JobReportLimits.MAX_ERROR_OUTPUT)));
    }

    private static Optional<InstanceId> instance(String id) {
        FieldViolations violations = new FieldViolations();
        violations.requireInstance(id);
        return violations.isEmpty() ? Optional.of(InstanceId.of(id)) : Optional.empty();
    }

    private static Optional<RunOutcome> outcome(JobIncidentKind kind) {
        return switch (kind) {
            case JOB_INCIDENT_KIND_FAILED -> Optional.of(RunOutcome.FAILED);
            case JOB_INCIDENT_KIND_TIMED_OUT -> Optional.of(RunOutcome.TIMED_OUT);
            case JOB_INCIDENT_KIND_STOPPED -> Optional.of(RunOutcome.STOPPED);
            case JOB_INCIDENT_KIND_INTERRUPTED -> Optional.of(RunOutcome.INTERRUPTED);
            case JOB_INCIDENT_KIND_MISSED -> Optional.of(RunOutcome.MISSED);
            case JOB_INCIDENT_KIND_UNSPECIFIED, UNRECOGNIZED -> Optional.empty();
        };
    }

    private static Optional<ReportedProblem> problem(HostProblem problem) {
        Optional<ProblemKind> kind = switch (problem.getKind()) {
            case HOST_PROBLEM_KIND_LINE_REJECTED -> Optional.of(ProblemKind.LINE_REJECTED);
            case HOST_PROBLEM_KIND_FILE_UNREADABLE -> Optional.of(ProblemKind.FILE_UNREADABLE);
            case HOST_PROBLEM_KIND_PROCESS_SURVIVES -> Optional.of(ProblemKind.PROCESS_SURVIVES);
            case HOST_PROBLEM_KIND_START_FAILED -> Optional.of(ProblemKind.START_FAILED);
            case HOST_PROBLEM_KIND_START_DOUBTED -> Optional.of(ProblemKind.START_DOUBTED);
            case HOST_PROBLEM_KIND_DAEMON_STAYS -> Optional.of(ProblemKind.DAEMON_STAYS);
            case HOST_PROBLEM_KIND_GUARD_STAND_IN -> Optional.of(ProblemKind.GUARD_STAND_IN);
            case HOST_PROBLEM_KIND_RAN_ON_STANDBY -> Optional.of(ProblemKind.RAN_ON_STANDBY);
            case HOST_PROBLEM_KIND_TERM_FAILED -> Optional.of(ProblemKind.TERM_FAILED);
            case HOST_PROBLEM_KIND_START_REFUSED -> Optional.of(ProblemKind.START_REFUSED);
            case HOST_PROBLEM_KIND_PART_DOWN -> Optional.of(ProblemKind.PART_DOWN);
            case HOST_PROBLEM_KIND_UNSPECIFIED, UNRECOGNIZED -> Optional.empty();
        };
        return kind.map(known -> new ReportedProblem(
                known, JobReportLimits.firstOf(problem.getText(), JobReportLimits.MAX_PROBLEM_TEXT)));
    }

    static boolean isValid(Timestamp time) {
        return time.getSeconds() > 0 && time.getSeconds() <= JobReportLimits.MAX_TIME;
    }
}
