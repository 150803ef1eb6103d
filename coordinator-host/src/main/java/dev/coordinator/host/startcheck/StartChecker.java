package dev.coordinator.host.startcheck;

import dev.coordinator.client.Registration;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/**
 * Periodic check whether this host could start its programs. One checker serves all jobs of a process, on a thread of
 * its own, and checks each need once in a round. Safe for use by any thread; no method blocks.
 */
public final class StartChecker implements AutoCloseable {

    static final Duration PAUSE = Duration.ofSeconds(2);

    /** Keeps the share of CPU time small however many jobs there are. */
    static final Duration PAUSE_PER_NEED = Duration.ofMillis(10);

    /** How long the result for a {@linkplain StartNeed#isCostly costly} need is used. */
    static final Duration COSTLY_INTERVAL = Duration.ofSeconds(20);

    /** How long it is enough that a need which was met still {@linkplain StartNeed#looksMet looks met}. */
    static final Duration LONGEST_TRUST = Duration.ofMinutes(15);

    /** A program whose start is checked. Its methods are called on the thread of the checker. */
    interface CheckedProgram {

        List<StartNeed> needs();

        /**
         * Receives the result of a round.
         *
         * @param obstacle that of the first need that the host lacks
         * @param begunNanos when the round has begun
         */
        void checked(Optional<String> obstacle, long begunNanos);

        /** Whether it needs each round, even if that checks nothing. */
        boolean awaitsRounds();
    }

    private final Time time;
    private final Thread thread =
            Thread.ofPlatform().daemon().name("start-check").unstarted(this::checkUntilClosed);
    private final Set<CheckedProgram> programs = ConcurrentHashMap.newKeySet();

    private final Semaphore restEnd = new Semaphore(0);

    private volatile boolean distrustsResults = true;

    // Only for the thread of the checker.
    private final NeedInspector inspector;
    private final Map<StartNeed, Optional<String>> results = new HashMap<>();
    private long costlyCheckedNanos;
    private long trustedSinceNanos;
    private boolean trustsLooks;

    public StartChecker(Time time) {
        this.time = time;
        this.inspector = new NeedInspector(time);
        this.costlyCheckedNanos = time.nanoTime();
    }

    /** Checks the program in each round, until the registration is closed. */
    synchronized Registration watch(CheckedProgram program) {
        programs.add(program);
        noteNewNeeds();
        if (thread.getState() == Thread.State.NEW) {
            thread.start();
        }
        return () -> programs.remove(program);
    }

    /** Notes that a program has other needs. */
    void noteNewNeeds() {
        restEnd.release();
    }

    /** Lets the next round check the costly needs too. */
    void distrustResults() {
        distrustsResults = true;
        restEnd.release();
    }

    private void checkUntilClosed() {
        try (inspector) {
            while (true) {
                restEnd.drainPermits();
                checkAll();
                time.sleep(PAUSE.plus(PAUSE_PER_NEED.multipliedBy(results.size())));
                if (hasOnlyCostlyWork()) {
                    var _ = time.await(COSTLY_INTERVAL.minus(time.since(costlyCheckedNanos)), restEnd::tryAcquire);
                }
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean hasOnlyCostlyWork() {
        return results.keySet().stream().allMatch(StartNeed::isCostly)
                && programs.stream().noneMatch(CheckedProgram::awaitsRounds);
    }

    private void checkAll() throws InterruptedException {
        long begun = time.nanoTime();
        if (distrustsResults || time.since(costlyCheckedNanos).compareTo(COSTLY_INTERVAL) >= 0) {
            trustsLooks = !distrustsResults
                    && time.since(trustedSinceNanos).compareTo(LONGEST_TRUST) < 0
                    && results.values().stream().allMatch(Optional::isEmpty);
            trustedSinceNanos = trustsLooks ? trustedSinceNanos : begun;
            distrustsResults = false;
            costlyCheckedNanos = begun;
            results.clear();
        }
        results.keySet().removeIf(need -> !need.isCostly());
        for (CheckedProgram program : programs) {
            program.checked(firstObstacle(program.needs()), begun);
        }
    }

    private Optional<String> firstObstacle(List<StartNeed> needs) throws InterruptedException {
        for (StartNeed need : needs) {
            Optional<String> obstacle = results.containsKey(need)
                    ? results.getOrDefault(need, Optional.empty())
                    : inspector.obstacleOf(need, trustsLooks);
            results.put(need, obstacle);
            if (obstacle.isPresent()) {
                return obstacle;
            }
        }
        return Optional.empty();
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
