package dev.coordinator.host.run;

import dev.coordinator.client.Membership;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Last check before a scheduled run, which can skip it. The cluster has just confirmed the start of that run.
 *
 * <p>{@code coordctl cron} needs it while an edit of a crontab has reached only some hosts. If the edit has renamed a job, the
 * command would otherwise run twice: under the old name and under the new one.
 */
@FunctionalInterface
public interface RunObjection {

    RunObjection NONE = (_, _) -> CompletableFuture.completedFuture(Optional.empty());

    /**
     * Returns at once. The future is empty if the run may start. It completes soon, and never fails.
     *
     * @param lateness returns the time since the run was due
     */
    CompletableFuture<Optional<String>> reasonToSkip(Membership job, Supplier<Duration> lateness);
}
