package dev.coordinator.host.liveness;

import dev.coordinator.client.Membership;
import dev.coordinator.host.guard.ProcessSpec;
import dev.coordinator.host.guard.ProgramGuard;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Health checker that runs a command periodically, and reports whether this instance may be primary. */
public final class HealthChecker {

    /** The latest check has failed. The host is unhealthy if enough checks in a row have. */
    public record HealthFailure(String result, boolean isUnhealthy) {}

    private final HealthMode mode;
    private final Probe command;
    private final Duration interval;
    private final Duration timeout;
    private final HealthState health;
    private final Consumer<String> reporter;
    private final Time time;
    private String latestResult = "";
    private boolean isReportedHealthy = true;
    private volatile Optional<HealthFailure> latestFailure = Optional.empty();

    /**
     * Creates a checker; runs nothing yet.
     *
     * @param timeout after which the command and its processes are killed, which counts as a failure
     */
    public HealthChecker(
            Supplier<ProgramGuard> guard,
            ProcessSpec command,
            Duration interval,
            Duration timeout,
            int failuresNeeded,
            HealthMode mode,
            Consumer<String> reporter,
            Time time) {
        // A health command that is missing has failed: it may be on the file system that it is meant to check.
        this.command = new CommandProbe(guard, command, Set.of(), time);
        this.mode = mode;
        this.interval = interval;
        this.timeout = timeout;
        this.health = new HealthState(failuresNeeded);
        this.reporter = reporter;
        this.time = time;
    }

    public boolean isRequired() {
        return mode == HealthMode.REQUIRE;
    }

    /** Empty if the latest check with a result has succeeded. */
    public Optional<HealthFailure> failure() {
        return latestFailure;
    }

    /**
     * Waits for the first success. If that isn't required, it checks once.
     *
     * @param ends waits this long, and returns true if the incarnation is to end
     * @return false if the incarnation is to end
     */
    public boolean awaitFirstSuccess(Predicate<Duration> ends) throws InterruptedException {
        boolean reported = false;
        while (!check() && isRequired()) {
            if (!reported) {
                reporter.accept("The health command " + latestResult + "; the instance joins the pool when it succeeds."
                        + " To check a program that runs only on the primary, use --liveness-command.");
                reported = true;
            }
            if (ends.test(interval)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Reports changes to the membership, on a separate thread, until the process ends.
     *
     * @param isStopping while it is true, a failure waits: an unelectable primary gets no renewals, and its stop needs them
     */
    public void startReporting(Membership membership, BooleanSupplier isStopping) {
        start(() -> {
            if (health.isHealthy() != isReportedHealthy && (health.isHealthy() || !isStopping.getAsBoolean())) {
                isReportedHealthy = health.isHealthy();
                report(membership);
            }
        });
    }

    /** Keeps {@link #failure} current, on a separate thread, until the process ends. */
    public void start(Runnable afterEachCheck) {
        Thread.ofPlatform().daemon().name("coordctl-health").start(() -> {
            try {
                while (true) {
                    time.sleep(interval);
                    var _ = check();
                    afterEachCheck.run();
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private void report(Membership membership) {
        if (health.isHealthy()) {
            reporter.accept("The health command succeeds again.");
            membership.electable();
        } else {
            reporter.accept("The health command " + latestResult + "; this instance is unelectable.");
            membership.unelectable("health command " + latestResult);
        }
    }

    /** Runs the command, and returns whether that has changed the health. */
    private boolean check() throws InterruptedException {
        try {
            Optional<String> failure = command.failure(timeout);
            latestResult = failure.orElse("");
            boolean hasChanged = health.update(failure.isEmpty());
            latestFailure = failure.map(result -> new HealthFailure(result, !health.isHealthy()));
            return hasChanged;
        } catch (NoVerdictException e) { // The start check reports a host that can't start a process.
            latestResult = String.valueOf(e.getMessage());
            return false;
        }
    }

    /**
     * Health of an instance by the results of its health command: several failures in a row make it unhealthy, one
     * success healthy.
     */
    static final class HealthState {

        private final int failuresNeeded;
        private int failuresInARow;
        private boolean healthy;

        /** Starts as unhealthy. */
        HealthState(int failuresNeeded) {
            this.failuresNeeded = failuresNeeded;
        }

        /** Records a result. Returns whether it changes the health. */
        boolean update(boolean success) {
            failuresInARow = success ? 0 : failuresInARow + 1;
            boolean before = healthy;
            healthy = success || (healthy && failuresInARow < failuresNeeded);
            return healthy != before;
        }

        boolean isHealthy() {
            return healthy;
        }
    }
}
