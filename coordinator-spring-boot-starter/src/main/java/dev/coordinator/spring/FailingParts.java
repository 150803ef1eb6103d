package dev.coordinator.spring;

import dev.coordinator.client.internal.job.JobScheduler.FailedPart;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** What makes the primary of a pool give way, besides its recorded jobs: failing pollers, and its health. Thread-safe. */
final class FailingParts {

    private static final int MIN_RUNS = 3;
    private static final Duration MIN_TIME = Duration.ofSeconds(30);

    private record Streak(long runs, long firstNanos) {}

    private final Consumer<List<FailedPart>> cluster;
    private final Time time;
    private final Map<String, Streak> streaks = new HashMap<>();
    private final Map<String, FailedPart> pollers = new TreeMap<>();
    private Optional<String> healthProblem = Optional.empty();

    FailingParts(Consumer<List<FailedPart>> cluster, Time time) {
        this.cluster = cluster;
        this.time = time;
    }

    /** The message of the error stays on the host, because it may have a password. */
    synchronized void failed(String poller, Throwable error) {
        Streak streak = streaks.merge(
                poller, new Streak(1, time.nanoTime()), (old, _) -> new Streak(old.runs() + 1, old.firstNanos()));
        if (streak.runs() >= MIN_RUNS && time.since(streak.firstNanos()).compareTo(MIN_TIME) >= 0) {
            pollers.put(poller, new FailedPart(poller, true, error.getClass().getName()));
            report();
        }
    }

    synchronized void succeeded(String poller) {
        streaks.remove(poller);
        if (pollers.remove(poller) != null) {
            report();
        }
    }

    synchronized void endTerm() {
        streaks.clear();
        pollers.clear();
        report();
    }

    /** It outlasts a term, so that no primary gives way to this standby. */
    synchronized void setHealthProblem(Optional<String> problem) {
        healthProblem = problem;
        report();
    }

    synchronized List<FailedPart> current() {
        List<FailedPart> parts = new ArrayList<>(pollers.values());
        healthProblem.ifPresent(problem -> parts.addFirst(new FailedPart("health", false, problem)));
        return parts;
    }

    private void report() {
        cluster.accept(current());
    }
}
