package dev.coordinator.cli.job;

import dev.coordinator.command.text.Formats;
import dev.coordinator.command.text.KeyValueList;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.command.text.Style;
import dev.coordinator.command.text.Table;
import dev.coordinator.command.text.Table.Cell;
import dev.coordinator.command.text.Table.Columns;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.v1.BackgroundRuns;
import dev.coordinator.v1.Finding;
import dev.coordinator.v1.Job;
import dev.coordinator.v1.JobIncident;
import dev.coordinator.v1.JobResult;
import dev.coordinator.v1.JobRun;
import dev.coordinator.v1.JobSource;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Scheduled jobs as tables and texts. */
public final class JobText {

    private JobText() {}

    /** The jobs of one pool. */
    public static Table ofPool(List<Job> jobs, ZoneId zone) {
        return addColumns(new Columns<>(), jobs, zone)
                .add("MISSED", Job::getMissed)
                .add("INTERRUPTED", Job::getInterrupted)
                .of(jobs);
    }

    static Table ofAllPools(List<Job> jobs, boolean wide, ZoneId zone) {
        return addColumns(new Columns<Job>().add("POOL", Job::getPool), jobs, zone)
                .addIf(wide, "FILE", JobText::place)
                .addIf(wide, "INSTANCE", job -> latest(job).getInstanceId())
                .addIf(wide, "DURATION", job -> duration(latest(job)))
                .addIf(wide, "EXIT", job -> exitStatus(latest(job)))
                .add("FINDINGS", job -> new Cell(titles(job), Style.WARNING))
                .of(jobs);
    }

    private static Columns<Job> addColumns(Columns<Job> columns, List<Job> jobs, ZoneId zone) {
        boolean hasTitles =
                jobs.stream().anyMatch(job -> !job.getSource().getTitle().isEmpty());
        return columns.add("JOB", Job::getName)
                .addIf(hasTitles, "RUNS", job -> job.getSource().getTitle())
                .add("SCHEDULE", Job::getSchedule)
                .add("ZONE", Job::getTimeZone)
                .add("LAST RUN", job -> job.hasLastRun() ? Formats.timestamp(job.getLastRun(), zone) : "")
                .add("RESULT", job -> result(job.getResult()))
                .add("NEXT RUN", job -> new Cell(nextRun(job, zone), job.getOverdue() ? Style.BAD : Style.PLAIN));
    }

    static KeyValueList details(Job job, ZoneId zone) {
        KeyValueList list = new KeyValueList()
                .add("Job", job.getName())
                .add("Pool", job.getPool())
                .add("Runs", job.getSource().getTitle())
                .add("Defined in", place(job));
        for (Finding finding : job.getFindingsList()) {
            list.add("", finding.getText(), Style.of(finding.getSeverity())).add("", "fix: " + finding.getRemedy());
        }
        list.add("Schedule", job.getSchedule())
                .add("Time zone", job.getTimeZone())
                .add("Time limit", job.getTimeLimitMs() == 0 ? "" : DurationText.exact(job.getTimeLimitMs()))
                .add("Next run", nextRun(job, zone))
                .add("Background", background(job, zone));
        if (job.hasPause()) {
            String actor = job.getPause().getActor();
            list.add(
                            job.getPaused() ? "Paused" : "Pause ignored",
                            "since " + Formats.timestamp(job.getPause().getSince(), zone)
                                    + (actor.isEmpty() ? "" : " by " + actor))
                    .add("Reason", job.getPause().getComment());
        }
        return list.add("Requested", job.getRunRequested() ? "one run, which has not started yet" : "")
                .add("Last failure", job.hasLastFailure() ? Formats.timestamp(job.getLastFailure(), zone) : "")
                .add(
                        "Totals",
                        job.getFailed() + " failed, " + job.getMissed() + " missed, " + job.getInterrupted()
                                + " interrupted");
    }

    /** The last lines that the latest failed or interrupted run has written to standard error, under a heading. */
    static List<String> errorOutput(Job job, ZoneId zone) {
        JobIncident incident = job.getLastIncident();
        List<String> lines = new ArrayList<>();
        if (!incident.getErrorOutput().isEmpty()) {
            lines.add("");
            lines.add("Standard error of the run that was due at " + Formats.timestamp(incident.getDue(), zone) + ":");
            incident.getErrorOutput().lines().forEach(line -> lines.add("  " + SanitizedText.of(line)));
        }
        return lines;
    }

    private static String place(Job job) {
        JobSource source = job.getSource();
        return source.getFile() + (source.getLine() == 0 ? "" : ":" + source.getLine());
    }

    private static String background(Job job, ZoneId zone) {
        BackgroundRuns runs = job.getBackground();
        return job.hasBackground()
                ? Formats.count(runs.getCount(), "run") + ", the oldest due at "
                        + Formats.timestamp(runs.getFirstDue(), zone)
                : "";
    }

    static Table runs(Job job, ZoneId zone) {
        return new Columns<JobRun>()
                .add("DUE", run -> Formats.timestamp(run.getDue(), zone) + (run.getRequested() ? " (requested)" : ""))
                .add("STARTED", run -> run.hasStarted() ? Formats.timestamp(run.getStarted(), zone) : "")
                .add("INSTANCE", JobRun::getInstanceId)
                .add("DURATION", JobText::duration)
                .add("RESULT", run -> result(run.getResult()))
                .add("EXIT", JobText::exitStatus)
                .of(job.getRunsList());
    }

    private static String nextRun(Job job, ZoneId zone) {
        if (job.getPaused()) {
            return "paused";
        }
        if (job.getHeldForMs() > 0) {
            return "held for a drain";
        }
        String time = job.hasNextRun() ? Formats.timestamp(job.getNextRun(), zone) : "";
        return job.getOverdue() ? time + " (overdue)" : time;
    }

    private static Cell result(JobResult result) {
        Style style = switch (result) {
            case JOB_RESULT_OK -> Style.GOOD;
            case JOB_RESULT_FAILED, JOB_RESULT_INTERRUPTED, JOB_RESULT_UNREADABLE -> Style.WARNING;
            case JOB_RESULT_NONE, JOB_RESULT_RUNNING, JOB_RESULT_UNSPECIFIED, UNRECOGNIZED -> Style.PLAIN;
        };
        return new Cell(Formats.fromEnum(result), style);
    }

    private static String titles(Job job) {
        return job.getFindingsList().stream()
                .map(finding -> finding.getTitle().replaceFirst("^job ", ""))
                .collect(Collectors.joining(", "));
    }

    private static JobRun latest(Job job) {
        return job.getRunsCount() == 0 ? JobRun.getDefaultInstance() : job.getRuns(0);
    }

    private static String duration(JobRun run) {
        return run.hasDurationMs() ? DurationText.rough(run.getDurationMs()) : "";
    }

    private static String exitStatus(JobRun run) {
        return run.hasExitStatus() ? Integer.toString(run.getExitStatus()) : "";
    }
}
