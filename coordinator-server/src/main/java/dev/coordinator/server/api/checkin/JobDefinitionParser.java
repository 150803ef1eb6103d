package dev.coordinator.server.api.checkin;

import dev.coordinator.job.internal.JobDefinition;
import dev.coordinator.job.internal.JobReportLimits;
import dev.coordinator.server.api.call.FieldViolations;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.EndedRun;
import dev.coordinator.v1.JobDescription;
import dev.coordinator.v1.JobIncidentKind;
import dev.coordinator.v1.JobToPlan;
import dev.coordinator.v1.PlanJobs;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/**
 * Parser of the jobs that a node plans. An invalid one fails its check-in, also that of a standby, so that a wrong schedule
 * shows at the first contact.
 */
final class JobDefinitionParser {

    static final int MAX_PLANNED_AT_ONCE = 100;

    private JobDefinitionParser() {}

    static boolean isPlannedByNode(JobDescription job) {
        return job.hasCron() || job.hasDelayMs();
    }

    /**
     * Returns the job.
     *
     * @throws IllegalArgumentException if it is invalid
     */
    static JobDefinition parse(JobDescription job) {
        String name = JobDefinition.checkName(job.getName());
        if (job.getCron().length() > JobReportLimits.MAX_SCHEDULE) {
            throw new IllegalArgumentException("the schedule must have at most " + JobReportLimits.MAX_SCHEDULE
                    + " characters, not " + job.getCron().length());
        }
        JobDefinition definition = job.hasDelayMs()
                ? JobDefinition.ofDelay(name, Duration.ofMillis(job.getDelayMs()))
                : JobDefinition.ofCron(name, job.getCron());
        return definition.withOptions(
                job.getCatchUpMs() == 0 ? JobDefinition.DEFAULT_CATCH_UP : Duration.ofMillis(job.getCatchUpMs()),
                job.getRepeatInterrupted());
    }

    static void validate(CheckInRequest request, FieldViolations violations) {
        request.getJobReport().getJobsList().stream()
                .limit(JobReportLimits.MAX_JOBS)
                .filter(JobDefinitionParser::isPlannedByNode)
                .forEach(job -> validate("job_report.jobs", job, violations));
        if (request.hasPlanJobs()) {
            violations.require(!request.hasCheckpointWrite(), "plan_jobs", "absent beside checkpoint_write", "present");
            validate(request.getPlanJobs(), violations);
        }
    }

    private static void validate(PlanJobs plan, FieldViolations violations) {
        violations.require(plan.getEpoch() > 0, "plan_jobs.epoch", "the epoch that the sender holds", plan.getEpoch());
        violations.require(
                !plan.hasNow() || JobReportParser.isValid(plan.getNow()),
                "plan_jobs.now",
                "after 1970",
                plan.getNow().getSeconds());
        int maxJobs = plan.getReadRecords() ? 0 : MAX_PLANNED_AT_ONCE;
        if (plan.getJobsCount() > maxJobs) {
            violations.add("plan_jobs.jobs", "at most " + maxJobs + " jobs", plan.getJobsCount());
            return;
        }
        Set<String> names = new HashSet<>();
        for (JobToPlan each : plan.getJobsList()) {
            String name = each.getJob().getName();
            violations.require(names.add(name), "plan_jobs.jobs", "each job once", name);
            validate("plan_jobs.jobs", each.getJob(), violations);
            EndedRun last = each.getLastRun();
            violations.require(
                    !each.hasLastRun() || JobReportParser.isValid(last.getDue()),
                    field("plan_jobs.jobs", name) + ".last_run.due",
                    "the start that a response has named",
                    last.getDue().getSeconds());
            violations.require(
                    last.getIncident() != JobIncidentKind.JOB_INCIDENT_KIND_MISSED
                            && last.getIncident() != JobIncidentKind.UNRECOGNIZED,
                    field("plan_jobs.jobs", name) + ".last_run.incident",
                    "FAILED, TIMED_OUT, STOPPED, INTERRUPTED or absent",
                    last.getIncident());
        }
    }

    private static void validate(String list, JobDescription job, FieldViolations violations) {
        try {
            parse(job);
        } catch (IllegalArgumentException invalid) {
            violations.add(
                    field(list, job.getName()),
                    "a valid job: "
                            + JobReportLimits.firstOf(
                                    String.valueOf(invalid.getMessage()), JobReportLimits.MAX_SCHEDULE));
        }
    }

    private static String field(String list, String job) {
        return list + "[" + FieldViolations.truncated(job) + "]";
    }
}
