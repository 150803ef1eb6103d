package dev.coordinator.host.startcheck;

import dev.coordinator.time.Time;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;

/**
 * Inspector of needs, which never waits for long. Every access to a dead file server hangs, and can't be interrupted.
 * So another thread does it, and is left behind if it hangs. For one thread.
 */
final class NeedInspector implements AutoCloseable {

    static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** Each occupies a thread. At this number, nothing else is inspected. */
    static final int MAX_HANGING = 4;

    private final Time time;
    private final SequencedMap<StartNeed, Future<?>> hanging = new LinkedHashMap<>();
    private ExecutorService worker = newWorker();

    NeedInspector(Time time) {
        this.time = time;
    }

    /** @param trustsLook whether it is enough that the need {@linkplain StartNeed#looksMet looks met} */
    Optional<String> obstacleOf(StartNeed need, boolean trustsLook) throws InterruptedException {
        hanging.values().removeIf(Future::isDone);
        if (hanging.containsKey(need)) {
            return hangs(need);
        }
        if (hanging.size() >= MAX_HANGING) {
            return hangs(hanging.sequencedKeySet().getFirst());
        }
        try {
            return inspect(need, trustsLook);
        } catch (ExecutionException | OutOfMemoryError e) { // Java reports a lack of threads as this error.
            return Optional.of("the check of " + need.subject() + " has failed: " + e.getMessage());
        }
    }

    private Optional<String> inspect(StartNeed need, boolean trustsLook)
            throws InterruptedException, ExecutionException {
        Future<Optional<String>> result =
                worker.submit(() -> trustsLook && need.looksMet() ? Optional.empty() : need.obstacle());
        try {
            return time.get(result, TIMEOUT);
        } catch (TimeoutException _) {
            hanging.put(need, result);
            worker.shutdown();
            worker = newWorker();
            return hangs(need);
        }
    }

    private static Optional<String> hangs(StartNeed need) {
        return Optional.of("the check of " + need.subject() + " hangs; a disk or a server may not respond");
    }

    private static ExecutorService newWorker() {
        return Executors.newSingleThreadExecutor(
                Thread.ofPlatform().daemon().name("start-inspection").factory());
    }

    @Override
    public void close() {
        worker.shutdown();
    }
}
