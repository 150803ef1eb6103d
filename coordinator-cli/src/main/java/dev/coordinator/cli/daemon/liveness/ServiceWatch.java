package dev.coordinator.cli.daemon.liveness;

import dev.coordinator.cli.daemon.guard.GuardedService;
import dev.coordinator.cli.daemon.service.MemberPlan;
import dev.coordinator.cli.daemon.service.ServicePlan;
import dev.coordinator.cli.daemon.service.ServiceState;
import dev.coordinator.cli.daemon.service.ServiceVerdict;
import dev.coordinator.cli.daemon.startcheck.StartNeed;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Registration;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Watch that starts a group when the guard has opened its gate, and reports when a member fails. Safety doesn't depend on it: a
 * start that comes late is refused by the gate.
 */
public final class ServiceWatch implements HangDetector, StartNeed {

    private static final Duration GATE_INTERVAL = Duration.ofMillis(10);
    private static final Duration LOOK_INTERVAL = Duration.ofSeconds(1);
    private static final Duration REPORT_DURATION = Duration.ofHours(1);

    /** A service that fails at its start is often active for a moment. */
    private static final int LOOKS_UNTIL_STARTED = 2;

    private record FailedServiceStart(String reason, long nanos) {}

    private final GuardedService guarded;
    private final Consumer<String> reporter;
    private final Time time;
    private volatile Optional<FailedServiceStart> failedStart = Optional.empty();

    public ServiceWatch(GuardedService guarded, Consumer<String> reporter, Time time) {
        this.guarded = guarded;
        this.reporter = reporter;
        this.time = time;
    }

    @Override
    public Registration watch(Epoch epoch, Consumer<String> onFailure) {
        return HangDetector.awaitOnThread("coordctl-service", () -> runUntilFailure(epoch), failure -> {
            // A start that the end of the lease has cut off says nothing about this host.
            if (guarded.plan().gate().isOpen()
                    && !Thread.currentThread().isInterrupted()
                    && !guarded.startedEpoch().equals(Optional.of(epoch))) {
                failedStart = Optional.of(new FailedServiceStart(failure, time.nanoTime()));
            }
            onFailure.accept(failure);
        });
    }

    @Override
    public List<StartNeed> needs() {
        return List.of(this);
    }

    @Override
    public Optional<String> obstacle() {
        return failedStart
                .filter(last -> time.since(last.nanos()).compareTo(REPORT_DURATION) < 0)
                .map(last -> "at its last start, " + last.reason());
    }

    @Override
    public String subject() {
        return guarded.subject();
    }

    private String runUntilFailure(Epoch epoch) throws InterruptedException {
        while (!guarded.plan().gate().isOpen()) {
            time.sleep(GATE_INTERVAL);
        }
        try {
            ServicePlan plan = guarded.requireGuarded();
            reporter.accept("Starting " + subject() + ".");
            plan.start();
            return awaitFailure(plan.members().stream().map(WatchedMember::new).toList(), epoch);
        } catch (IOException | RuntimeException e) {
            return subject() + " can't be started: " + e.getMessage();
        }
    }

    private String awaitFailure(List<WatchedMember> members, Epoch epoch) throws InterruptedException {
        Optional<String> failure = Optional.empty();
        while (failure.isEmpty()) {
            time.sleep(LOOK_INTERVAL);
            failure = members.stream().flatMap(member -> member.look().stream()).findFirst();
            if (members.stream().allMatch(WatchedMember::hasStarted)) {
                failedStart = Optional.empty();
                guarded.noteStart(epoch);
            }
        }
        return failure.get();
    }

    private final class WatchedMember {
        private final MemberPlan plan;
        private final ServiceVerdict verdict = new ServiceVerdict();
        private final long start = time.nanoTime();
        private int readyLooks;

        WatchedMember(MemberPlan plan) {
            this.plan = plan;
        }

        boolean hasStarted() {
            return readyLooks >= LOOKS_UNTIL_STARTED;
        }

        /** Returns its failure. */
        Optional<String> look() {
            Optional<ServiceState> state =
                    !hasStarted() || verdict.needsState(time.since(start), plan.isAlive()) ? state() : Optional.empty();
            if (!hasStarted()) {
                readyLooks =
                        plan.isAlive() && state.filter(ServiceState::isReady).isPresent() ? readyLooks + 1 : 0;
            }
            return verdict.observe(time.since(start), plan.isAlive(), state)
                    .map(failure -> plan.member().subject() + " " + failure);
        }

        private Optional<ServiceState> state() {
            try {
                return Optional.of(plan.member().state());
            } catch (IOException daemonDoesNotRespond) {
                return Optional.empty();
            }
        }
    }
}
