package dev.coordinator.client.internal.job;

import dev.coordinator.job.internal.JobDefinition;
import dev.coordinator.v1.JobSource;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;

/**
 * Job for a {@link JobScheduler}.
 *
 * @param executor runs each start; empty: a new thread does. If it rejects a start, that is taken back and tried again
 *     after a second. If it delays one, that is taken back as soon as no run is admitted. With an executor, the
 *     caller logs the failures
 * @param body finds its run in {@link dev.coordinator.client.JobRun#current()}. If it returns a future, the run ends with
 *     that. If it returns a {@link ProgramRun.Launcher}, that takes the run over
 */
public record DeclaredJob(
        JobDefinition definition,
        Optional<Duration> timeLimit,
        Optional<Executor> executor,
        Callable<?> body,
        JobSource source) {

    public DeclaredJob(
            JobDefinition definition, Optional<Duration> timeLimit, Optional<Executor> executor, Callable<?> body) {
        this(definition, timeLimit, executor, body, JobSource.getDefaultInstance());
    }

    public String name() {
        return definition.name();
    }
}
