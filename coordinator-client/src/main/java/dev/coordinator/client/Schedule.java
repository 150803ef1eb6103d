package dev.coordinator.client;

import dev.coordinator.job.internal.JobDefinition;
import java.time.Duration;
import java.util.Optional;

/**
 * Schedule of a job with its options, for {@link Membership#schedule(String, Schedule, ScheduledJob)}.
 *
 * <pre>{@code
 * Schedule.cron("0 3 * * * Europe/Berlin").catchUp(Duration.ofHours(2)).timeLimit(Duration.ofMinutes(30))
 * }</pre>
 *
 * <p>Immutable: each method returns a changed copy, or throws an {@link IllegalArgumentException} that names what is wrong.
 */
public final class Schedule {

    private static final Duration MAX_TIME_LIMIT = Duration.ofDays(365);

    private final JobDefinition unnamed;
    private final Optional<Duration> timeLimit;

    private Schedule(JobDefinition unnamed, Optional<Duration> timeLimit) {
        this.unnamed = unnamed;
        this.timeLimit = timeLimit;
    }

    /**
     * Returns the schedule of a line as in a crontab, with an optional first field for seconds, and then the time zone:
     * {@code "0 3 * * * Europe/Berlin"}. A job that is due in every hour needs no zone.
     */
    public static Schedule cron(String line) {
        return new Schedule(JobDefinition.ofCron("", line), Optional.empty());
    }

    /**
     * Returns a schedule whose next run is due this long after the end of the last one. A new job is due at once.
     *
     * @param delay whole seconds, from 1 s to 365 days
     */
    public static Schedule delay(Duration delay) {
        return new Schedule(JobDefinition.ofDelay("", delay), Optional.empty());
    }

    /**
     * Sets how long after its due time a run may still start. A later one is reported as missed.
     *
     * @param time whole seconds, from 1 s to 365 days. The default is one day
     */
    public Schedule catchUp(Duration time) {
        return new Schedule(unnamed.withOptions(time, unnamed.repeatsInterrupted()), timeLimit);
    }

    /** Sets whether an interrupted run starts again, at most twice. By default it is only reported. */
    public Schedule repeatInterrupted(boolean repeats) {
        return new Schedule(unnamed.withOptions(unnamed.catchUp(), repeats), timeLimit);
    }

    /**
     * Sets the time after which a run is interrupted, and counts as failed. By default there is none.
     *
     * @param limit from 1 ms to 365 days
     */
    public Schedule timeLimit(Duration limit) {
        if (limit.compareTo(Duration.ofMillis(1)) < 0 || limit.compareTo(MAX_TIME_LIMIT) > 0) {
            throw new IllegalArgumentException("the time limit must be from 1 ms to 365 days, was " + limit);
        }
        return new Schedule(unnamed, Optional.of(limit));
    }

    JobDefinition named(String name) {
        return new JobDefinition(
                name, unnamed.schedule(), unnamed.catchUp(), unnamed.repeatsInterrupted(), unnamed.scheduleText());
    }

    Optional<Duration> timeLimit() {
        return timeLimit;
    }
}
