package dev.coordinator.spring;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.internal.job.FailingJob;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Scheduled methods of one pool that keep failing in the present term. The cluster learns of them, and moves the lease if
 * another instance can take over. Thread-safe.
 */
final class FailingJobs {

    private static final int MIN_RUNS = 3;
    private static final Duration MIN_TIME = Duration.ofSeconds(30);

    private final Consumer<List<FailingJob>> cluster;
    private final Time time;
    private final Map<String, Failures> failures = new ConcurrentSkipListMap<>();
    private final Map<String, Integer> pendingTicks = new HashMap<>();
    private Optional<String> healthProblem = Optional.empty();
    private List<FailingJob> reported = List.of();

    /** Failed runs in a row. The message of the error stays on the host, because it may have a password. */
    private record Failures(Epoch epoch, int runs, long firstNanos, Duration span, String errorType) {}

    FailingJobs(Consumer<List<FailingJob>> cluster, Time time) {
        this.cluster = cluster;
        this.time = time;
    }

    /** Notes that the scheduler passes a run of an {@code @Async} method to its executor, whose thread can't tell that. */
    synchronized void addTick(String job) {
        pendingTicks.merge(job, 1, Integer::sum);
    }

    /** Returns whether a run of {@link #addTick} had yet to begin. Each one is taken once. */
    synchronized boolean takeTick(String job) {
        int pending = pendingTicks.getOrDefault(job, 0);
        pendingTicks.put(job, Math.max(0, pending - 1));
        return pending > 0;
    }

    synchronized void failed(String job, Epoch epoch, Throwable error) {
        Failures before = failures.getOrDefault(job, new Failures(epoch, 0, time.nanoTime(), Duration.ZERO, ""));
        failures.put(
                job,
                new Failures(
                        epoch,
                        Math.min(before.runs() + 1, MIN_RUNS),
                        before.firstNanos(),
                        time.since(before.firstNanos()),
                        error.getClass().getName()));
        report();
    }

    void succeeded(String job) {
        if (failures.remove(job) != null) {
            report();
        }
    }

    /** Unlike the failures of jobs, it outlasts a term. */
    synchronized void setHealthProblem(Optional<String> problem) {
        healthProblem = problem;
        report();
    }

    /** Forgets the failures of the other terms. */
    synchronized void keepOnly(Predicate<Epoch> isPresent) {
        failures.values().removeIf(each -> !isPresent.test(each.epoch()));
        report();
    }

    private synchronized void report() {
        Stream<FailingJob> jobs = failures.entrySet().stream()
                .filter(job -> job.getValue().runs() == MIN_RUNS
                        && job.getValue().span().compareTo(MIN_TIME) >= 0)
                .map(job -> new FailingJob(job.getKey(), job.getValue().errorType()));
        List<FailingJob> parts = Stream.concat(
                        healthProblem.map(problem -> new FailingJob("health", problem)).stream(), jobs)
                .toList();
        if (!parts.equals(reported)) {
            reported = parts;
            cluster.accept(parts);
        }
    }
}
