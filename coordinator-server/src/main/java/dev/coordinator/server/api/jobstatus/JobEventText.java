package dev.coordinator.server.api.jobstatus;

import dev.coordinator.common.text.WallTimeText;
import dev.coordinator.job.internal.JobReportLimits;
import dev.coordinator.lease.JobEvent;
import dev.coordinator.lease.ReportedJobs.JobOrigin;

/** Description for people of runs that have gone wrong. */
public final class JobEventText {

    private static final int MAX_ERROR = 200;

    private JobEventText() {}

    /** "job manage.py clearsessions (/etc/cron.d/shop:4): the run for … failed on web-1 with exit status 1: disk full". */
    public static String of(JobEvent event) {
        return job(event.job(), event.origin()) + ": " + outcome(event);
    }

    /** "job manage.py clearsessions (/etc/cron.d/shop:4)". */
    public static String job(String name, JobOrigin origin) {
        String place = origin.file().isEmpty()
                ? ""
                : " (" + origin.file() + (origin.line() == 0 ? "" : ":" + origin.line()) + ")";
        return "job " + (origin.title().isEmpty() ? name : origin.title()) + place;
    }

    /** What has happened, without the job. */
    static String outcome(JobEvent event) {
        boolean isOne = event.runs() == 1;
        String runs = isOne
                ? "the run for " + time(event.due())
                : event.runs() + " runs from " + time(event.firstDue()) + " to " + time(event.due());
        String was = isOne || event.background() ? " was " : " were ";
        String what = switch (event.outcome()) {
            case FAILED -> " failed";
            case TIMED_OUT -> was + "stopped at the time limit";
            case STOPPED -> was + "stopped by an operator";
            case INTERRUPTED -> was + "interrupted";
            case MISSED -> was + "missed";
        };
        boolean showsStatus = event.outcome() == JobEvent.RunOutcome.FAILED
                && event.exitStatus().isPresent();
        String details = event.instance()
                        .map(instance -> " on " + instance.value())
                        .orElse("")
                + (showsStatus ? " with exit status " + event.exitStatus().getAsInt() : "");
        return (event.background() ? "the background work of " : "")
                + runs
                + what
                + (isOne || details.isEmpty() ? "" : ", the last")
                + details
                + lastError(event);
    }

    /** ": " and the last line of the error output; empty if there is none. */
    static String lastError(JobEvent event) {
        String line = event.errorOutput()
                .substring(event.errorOutput().lastIndexOf('\n') + 1)
                .strip();
        return line.isEmpty() ? "" : ": " + JobReportLimits.firstOf(line, MAX_ERROR);
    }

    public static String stopRequest(JobEvent event) {
        return job(event.job(), event.origin()) + ": a stop of the run for " + time(event.due()) + " was requested";
    }

    private static String time(long seconds) {
        return WallTimeText.of(seconds * 1000);
    }
}
