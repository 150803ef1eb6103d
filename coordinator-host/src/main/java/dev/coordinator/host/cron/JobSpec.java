package dev.coordinator.host.cron;

import dev.coordinator.host.guard.ProcessSpec;
import dev.coordinator.host.startcheck.StartNeed;
import dev.coordinator.job.internal.JobDefinition;
import dev.coordinator.v1.JobSource;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What a job runs, and when.
 *
 * @param timeLimit after which a run is stopped, with its work in the background
 * @param errorLines how many of the last lines of standard error the event of a failed run carries
 * @param needs what this host checks in order to know that it could start the job
 */
public record JobSpec(
        JobDefinition definition,
        ProcessSpec process,
        JobSource source,
        Optional<Duration> timeLimit,
        int errorLines,
        List<StartNeed> needs) {

    public String name() {
        return definition.name();
    }

    /** Returns how the checkpoints of a crontab's job begin. The job itself doesn't see that part of their names. */
    public static String checkpointScope(String job) {
        return "cron/" + job + "/";
    }
}
