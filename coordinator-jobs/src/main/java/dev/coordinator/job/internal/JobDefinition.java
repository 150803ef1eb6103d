package dev.coordinator.job.internal;

import dev.coordinator.job.internal.JobLabels.AnnouncedSchedule;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Locale;

/**
 * A job as the application declares it.
 *
 * @param catchUp how long after its due time a run may still start
 * @param repeatsInterrupted whether an interrupted run is started again; otherwise it is only reported
 * @param scheduleText the cron expression as the user wrote it, for operators; may be empty
 */
public record JobDefinition(
        String name, JobSchedule schedule, Duration catchUp, boolean repeatsInterrupted, String scheduleText) {

    public static final Duration DEFAULT_CATCH_UP = Duration.ofDays(1);
    public static final Duration MIN_CATCH_UP = Duration.ofSeconds(1);
    public static final Duration MAX_CATCH_UP = Duration.ofDays(365);

    /**
     * Time to catch up of a job that may also run without a record. A due time is only reported if it precedes the term, or if
     * an outage has delayed its start.
     */
    public static final Duration OWN_TERM_ONLY = Duration.ZERO;

    /** Enough for an election. */
    private static final long LATEST_START_IN_OWN_TERM_SECONDS = 5;

    /**
     * Returns a job with the default options, for a line as in a crontab that ends with its time zone.
     *
     * @throws IllegalArgumentException if the line is invalid
     */
    public static JobDefinition ofCron(String name, String line) {
        ZonedCronLine parsed = ZonedCronLine.parse(line);
        return new JobDefinition(
                name, CronLine.parse(parsed.fields(), parsed.zone()), DEFAULT_CATCH_UP, false, parsed.fields());
    }

    /**
     * Returns a job with the default options, which is due at once and then after this delay.
     *
     * @throws IllegalArgumentException if the delay is invalid
     */
    public static JobDefinition ofDelay(String name, Duration delay) {
        return new JobDefinition(
                name,
                new JobSchedule.FixedDelay(checkSeconds("delay", delay), Duration.ZERO),
                DEFAULT_CATCH_UP,
                false,
                "");
    }

    /**
     * Returns this job with other options.
     *
     * @throws IllegalArgumentException if the time to catch up is invalid
     */
    public JobDefinition withOptions(Duration newCatchUp, boolean repeats) {
        return new JobDefinition(name, schedule, checkSeconds("time to catch up", newCatchUp), repeats, scheduleText);
    }

    /** Returns this job as a primary plans it, whose term has begun so many seconds ago. */
    public JobDefinition inTermOfAge(long seconds) {
        if (!catchUp.equals(OWN_TERM_ONLY)) {
            return this;
        }
        Duration inTerm = Duration.ofSeconds(Math.min(seconds - 1, LATEST_START_IN_OWN_TERM_SECONDS));
        return new JobDefinition(name, schedule, inTerm, repeatsInterrupted, scheduleText);
    }

    /** Whether a start must be taken back if the cluster confirms it so many seconds after its due time. */
    public boolean isConfirmedTooLate(long seconds) {
        return catchUp.equals(OWN_TERM_ONLY) && seconds > LATEST_START_IN_OWN_TERM_SECONDS;
    }

    private static Duration checkSeconds(String what, Duration time) {
        if (time.compareTo(MIN_CATCH_UP) < 0 || time.compareTo(MAX_CATCH_UP) > 0 || time.toNanosPart() != 0) {
            throw new IllegalArgumentException("the " + what + " must be whole seconds, from 1 s to 365 days, not "
                    + time.toString().substring(2).toLowerCase(Locale.ROOT));
        }
        return time;
    }

    /** Returns the schedule as operators see it. */
    public AnnouncedSchedule announced() {
        return switch (schedule) {
            case JobSchedule.LocalTimes times -> new AnnouncedSchedule(scheduleText, nameOf(times.zone()));
            case JobSchedule.FixedDelay fixed ->
                new AnnouncedSchedule(
                        fixed.delay().toSeconds() + (fixed.isRate() ? "s after each due time" : "s after each run"),
                        "");
        };
    }

    /** Hosts have many names for UTC. */
    private static String nameOf(ZoneId zone) {
        return zone.normalized().equals(ZoneOffset.UTC) ? "UTC" : zone.getId();
    }

    /**
     * Returns the name if it is valid.
     *
     * @throws IllegalArgumentException otherwise
     */
    public static String checkName(String name) {
        if (!JobNames.isValid(name)) {
            throw new IllegalArgumentException(
                    "the name of a job must be 1 to 64 of [A-Za-z0-9._:-], was '" + name + "'");
        }
        return name;
    }

    /** Name of the checkpoint that holds the job's record. */
    public String checkpoint() {
        return JobNames.RECORD + name;
    }
}
