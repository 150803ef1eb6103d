package dev.coordinator.host.run;

import dev.coordinator.command.CommonOptions;
import dev.coordinator.host.cron.JobOptions;
import java.time.Duration;
import picocli.CommandLine.Option;

/** The option {@code --wait-for-jobs} of {@code run} and {@code cron}. */
final class WaitForJobsOption {

    @Option(
            names = "--wait-for-jobs",
            order = 16,
            paramLabel = "DURATION",
            description = "On TERM or INT, let running jobs finish for at most this long before they are stopped. "
                    + "Another signal ends the wait. Default: 10m.")
    private Duration patience = Duration.ofMinutes(10);

    /** Returns the time, after it has checked its range. */
    Duration patience() {
        CommonOptions.requireRange("--wait-for-jobs", patience, Duration.ZERO, JobOptions.MAX_TIME_LIMIT);
        return patience;
    }
}
