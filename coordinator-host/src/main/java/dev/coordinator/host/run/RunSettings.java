package dev.coordinator.host.run;

import dev.coordinator.v1.JobSource;
import java.time.Duration;
import java.util.Optional;

/**
 * What a job's runs may do, and what the cluster learns about them.
 *
 * @param source where the job comes from
 * @param timeLimit after which a run is stopped, with its work in the background
 * @param errorLines how many of the last lines of standard error the event of a failed run carries
 */
public record RunSettings(JobSource source, Optional<Duration> timeLimit, int errorLines) {

    public static final Duration MIN_TIME_LIMIT = Duration.ofSeconds(1);
    public static final Duration MAX_TIME_LIMIT = Duration.ofDays(365);
    public static final int MAX_ERROR_LINES = 20;

    public static RunSettings withTimeLimit(Optional<Duration> timeLimit) {
        return new RunSettings(JobSource.getDefaultInstance(), timeLimit, 0);
    }
}
