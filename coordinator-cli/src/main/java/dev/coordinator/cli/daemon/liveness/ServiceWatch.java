package dev.coordinator.cli.daemon.liveness;

import dev.coordinator.cli.daemon.guard.GuardedService;
import dev.coordinator.cli.daemon.service.ManagedService;
import dev.coordinator.cli.daemon.service.ManagedService.ServiceState;
import dev.coordinator.cli.daemon.service.ServicePlan;
import dev.coordinator.cli.daemon.service.ServiceVerdict;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Registration;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Watch that starts a service when the guard has opened its gate, and reports when it fails. Safety doesn't depend on it: a
 * start that comes late is refused by the gate.
 */
public final class ServiceWatch implements HangDetector {

    private static final Duration GATE_INTERVAL = Duration.ofMillis(10);
    private static final Duration LOOK_INTERVAL = Duration.ofSeconds(1);

    private final GuardedService guarded;
    private final ManagedService service;
    private final Consumer<String> reporter;
    private final Time time;

    public ServiceWatch(GuardedService guarded, Consumer<String> reporter, Time time) {
        this.guarded = guarded;
        this.service = guarded.service();
        this.reporter = reporter;
        this.time = time;
    }

    @Override
    public Registration watch(Epoch epoch, Consumer<String> onFailure) {
        return HangDetector.awaitOnThread(
                "coordctl-service", () -> service.subject() + " " + runUntilFailure(), onFailure);
    }

    private String runUntilFailure() throws InterruptedException {
        while (!Files.exists(Path.of(service.gate().lease()))) {
            time.sleep(GATE_INTERVAL);
        }
        try {
            ServicePlan plan = guarded.requireGuarded();
            reporter.accept("Starting " + service.subject() + ".");
            service.start(plan);
            return awaitFailure(plan);
        } catch (IOException | RuntimeException e) {
            return "can't be started: " + e.getMessage();
        }
    }

    private String awaitFailure(ServicePlan plan) throws InterruptedException {
        ServiceVerdict verdict = new ServiceVerdict();
        long start = time.nanoTime();
        Optional<String> failure = Optional.empty();
        while (failure.isEmpty()) {
            time.sleep(LOOK_INTERVAL);
            Optional<ServiceState> state =
                    verdict.needsState(time.since(start), plan.hasProcess()) ? stateOf(plan) : Optional.empty();
            failure = verdict.observe(time.since(start), plan.hasProcess(), state);
        }
        return failure.get();
    }

    private Optional<ServiceState> stateOf(ServicePlan plan) {
        try {
            return Optional.of(service.state(plan));
        } catch (IOException daemonDoesNotRespond) {
            return Optional.empty();
        }
    }
}
