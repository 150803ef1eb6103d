package dev.coordinator.host.run;

import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Threads that the jobs of one process share. Most jobs wait most of the time, so a job has a thread only during a step,
 * which may be a whole run. Safe for use by any thread.
 */
final class JobThreads implements AutoCloseable {

    /** A job rests no longer, even if nothing seems to have changed. */
    static final Duration LONGEST_REST = Duration.ofSeconds(20);

    /** At most this many steps begin at once. Further ones wait until one has ended, or has turned out to be a long one. */
    static final int MAX_NEW_STEPS = 16;

    static final Duration LONG_STEP = Duration.ofMillis(100);

    private static final Duration THREAD_KEEP_ALIVE = Duration.ofSeconds(5);

    /** A job. Its two methods are never called at the same time. */
    interface Stepper {

        /** Does all that is to be done now, however long it takes. Returns false if the job has ended. */
        boolean step();

        /** Whether a step is due. It is called at the beginning of each second, and must be cheap. */
        boolean needsStep();
    }

    private final Time time;
    private final ExecutorService threads = new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            THREAD_KEEP_ALIVE.toSeconds(),
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            Thread.ofPlatform().name("job").factory());
    private final Thread dispatcher =
            Thread.ofPlatform().daemon().name("job-dispatcher").unstarted(this::dispatch);

    /** The jobs without a thread, with the time since which they rest. */
    private final Map<Stepper, Long> resting = new HashMap<>();

    /** The jobs that need a further step, whether they rest or not. */
    private final Set<Stepper> woken = new LinkedHashSet<>();

    private final Set<Stepper> stepping = new LinkedHashSet<>();
    private final Deque<NewStep> newSteps = new ArrayDeque<>();

    private record NewStep(Stepper job, long beganNanos) {}

    JobThreads(Time time) {
        this.time = time;
        dispatcher.start();
    }

    /** Adds a job, and lets it take its first step. */
    synchronized void add(Stepper job) {
        resting.put(job, time.nanoTime());
        wake(job);
    }

    /** Lets the job take a step. If it is in one, another follows. */
    synchronized void wake(Stepper job) {
        if ((resting.containsKey(job) || stepping.contains(job)) && woken.add(job)) {
            notifyAll();
        }
    }

    void wakeAfter(Duration delay, Stepper job) {
        var _ = time.schedule(delay, () -> wake(job));
    }

    private void dispatch() {
        try {
            long second = 0;
            while (true) {
                if (second != time.millis() / 1_000) {
                    second = time.millis() / 1_000;
                    wakeDueJobs();
                }
                beginStepsAndWait(second);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    /** Only this thread begins steps, so these jobs keep resting. It asks them without the lock, which their events need. */
    private void wakeDueJobs() {
        long now = time.nanoTime();
        restingJobs().forEach((job, since) -> {
            if (now - since >= LONGEST_REST.toNanos() || job.needsStep()) {
                wake(job);
            }
        });
    }

    private synchronized Map<Stepper, Long> restingJobs() {
        return new HashMap<>(resting);
    }

    private synchronized void beginStepsAndWait(long second) throws InterruptedException {
        newSteps.removeIf(step -> time.since(step.beganNanos()).compareTo(LONG_STEP) >= 0);
        List<Stepper> next = woken.stream()
                .filter(resting::containsKey)
                .limit((long) MAX_NEW_STEPS - newSteps.size())
                .toList();
        next.forEach(this::beginStep);
        long untilNextSecond = Math.min(1_000, (second + 1) * 1_000 - time.millis());
        boolean isHeldBack = woken.stream().anyMatch(resting::containsKey);
        time.waitOn(this, Duration.ofMillis(Math.min(untilNextSecond, isHeldBack ? LONG_STEP.toMillis() : 1_000)));
    }

    private void beginStep(Stepper job) {
        try {
            threads.execute(() -> step(job));
        } catch (OutOfMemoryError noThread) {
            return; // The host is at its limit of processes. The job is still woken, so this is tried again.
        }
        woken.remove(job);
        resting.remove(job);
        stepping.add(job);
        newSteps.add(new NewStep(job, time.nanoTime()));
    }

    private void step(Stepper job) {
        boolean continues = false;
        try {
            continues = job.step();
        } finally {
            endStep(job, continues);
        }
    }

    private synchronized void endStep(Stepper job, boolean continues) {
        stepping.remove(job);
        newSteps.removeIf(step -> step.job().equals(job));
        if (continues) {
            resting.put(job, time.nanoTime());
        } else {
            woken.remove(job);
        }
        if (!woken.isEmpty()) {
            notifyAll();
        }
    }

    /** Call it after all jobs have ended. */
    @Override
    public void close() {
        dispatcher.interrupt();
        threads.shutdown();
    }
}
