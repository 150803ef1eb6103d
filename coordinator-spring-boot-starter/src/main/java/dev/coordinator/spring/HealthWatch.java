package dev.coordinator.spring;

import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.commons.logging.LogFactory;
import org.springframework.boot.health.actuate.endpoint.CompositeHealthDescriptor;
import org.springframework.boot.health.actuate.endpoint.HealthDescriptor;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.contributor.Status;

/** Watch on the actuator's health. If that stays DOWN or hangs, the instance reports it, and gives way. Thread-safe. */
final class HealthWatch implements AutoCloseable {

    /** If the application has a health group with this name, only that group counts. */
    private static final String GROUP = "give-way";

    private static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final int MIN_CHECKS = 3;

    private final Supplier<Optional<String>> check;
    private final Executor checkThreads;
    private final Consumer<Optional<String>> cluster;
    private final ScheduledExecutorService timer;
    private int ticksSinceHealthy;
    private boolean isChecking;
    private Optional<String> reported = Optional.empty();

    /**
     * @param check returns what is wrong, and may block
     * @param cluster receives what has been wrong for long enough, after each check
     */
    HealthWatch(
            Supplier<Optional<String>> check, Executor checkThreads, Consumer<Optional<String>> cluster, Time time) {
        this.check = check;
        this.checkThreads = checkThreads;
        this.cluster = cluster;
        this.timer = time.newScheduler(
                Thread.ofPlatform().name("coordinator-health").daemon().factory());
    }

    void start() {
        var _ = timer.scheduleWithFixedDelay(this::tick, INTERVAL.toSeconds(), INTERVAL.toSeconds(), TimeUnit.SECONDS);
    }

    /** Names the indicators that are DOWN, except ours. Their details stay on the host. */
    static Optional<String> problemOf(HealthEndpoint endpoint) {
        HealthDescriptor health = Objects.requireNonNullElseGet(endpoint.healthForPath(GROUP), endpoint::health);
        if (!health.getStatus().equals(Status.DOWN) || !(health instanceof CompositeHealthDescriptor composite)) {
            return Optional.empty();
        }
        List<String> down =
                Objects.requireNonNullElse(composite.getComponents(), Map.<String, HealthDescriptor>of())
                        .entrySet()
                        .stream()
                        .filter(part -> part.getValue().getStatus().equals(Status.DOWN))
                        .map(Map.Entry::getKey)
                        .filter(name -> !name.equals("coordinator"))
                        .toList();
        return down.isEmpty() ? Optional.empty() : Optional.of("DOWN: " + String.join(", ", down));
    }

    /** A check that hangs gets no second thread. */
    synchronized void tick() {
        ticksSinceHealthy++;
        if (isChecking) {
            note(reported.or(() -> Optional.of("the check doesn't respond")));
        } else {
            isChecking = true;
            checkThreads.execute(this::runCheck);
        }
    }

    private void runCheck() {
        Optional<String> problem;
        try {
            problem = check.get();
        } catch (RuntimeException | LinkageError e) {
            problem = Optional.of("the check throws " + e.getClass().getName());
        }
        synchronized (this) {
            isChecking = false;
            note(problem);
        }
    }

    private void note(Optional<String> problem) {
        if (problem.isEmpty()) {
            ticksSinceHealthy = 0;
        }
        Optional<String> lasting = problem.filter(_ -> ticksSinceHealthy >= MIN_CHECKS);
        if (lasting.isPresent() && reported.isEmpty()) {
            LogFactory.getLog(HealthWatch.class)
                    .warn("as a primary, this instance gives way, because of its health: " + lasting.get());
        }
        reported = lasting;
        cluster.accept(lasting);
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
