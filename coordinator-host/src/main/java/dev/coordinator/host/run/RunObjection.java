package dev.coordinator.host.run;

import dev.coordinator.client.Membership;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Last check before a scheduled run, whose start the cluster has just confirmed: whether another job does its work. */
@FunctionalInterface
public interface RunObjection {

    RunObjection NONE = (job, lateness) -> CompletableFuture.completedFuture(Optional.empty());

    /**
     * Doesn't block. The future has the reason to skip the run, if there is one. It ends soon, and never fails.
     *
     * @param lateness returns the time since the run was due
     */
    CompletableFuture<Optional<String>> against(Membership job, Supplier<Duration> lateness);
}
