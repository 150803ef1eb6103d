package dev.coordinator.job.internal;

import java.time.Duration;

/**
 * A job as the application declares it.
 *
 * @param catchUp how long after its due time a run may still start
 * @param repeatsInterrupted whether an interrupted run is started again; otherwise it is only reported
 * @param scheduleText the cron expression as the user wrote it, for operators; may be empty
 * @param attendedSince from this second on, only a busy scheduler has delayed runs, and Spring's rules for that apply: one
 *     run starts however late, and none for the other due times, or for those during a run
 */
public record JobDefinition(
        String name,
        JobSchedule schedule,
        Duration catchUp,
        boolean repeatsInterrupted,
        String scheduleText,
        long attendedSince) {

    public static final Duration DEFAULT_CATCH_UP = Duration.ofDays(1);
    public static final Duration MIN_CATCH_UP = Duration.ofSeconds(1);
    public static final Duration MAX_CATCH_UP = Duration.ofDays(365);

    public JobDefinition(
            String name, JobSchedule schedule, Duration catchUp, boolean repeatsInterrupted, String scheduleText) {
        this(name, schedule, catchUp, repeatsInterrupted, scheduleText, Long.MAX_VALUE);
    }

    public JobDefinition withAttendedSince(long second) {
        return new JobDefinition(name, schedule, catchUp, repeatsInterrupted, scheduleText, second);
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
