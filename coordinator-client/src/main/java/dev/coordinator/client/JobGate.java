package dev.coordinator.client;

import dev.coordinator.client.internal.JobCalls;
import dev.coordinator.client.internal.JobCalls.JobCall;
import dev.coordinator.client.internal.StartQueue;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Gate for the wrapped jobs of one membership: decides whether a call runs, waits or is skipped. Thread-safe. */
final class JobGate {

    private static final BackgroundLog LOG = new BackgroundLog(DefaultMembership.class);

    private final InstanceIncarnation instance;
    private final JobCalls calls;
    private final RoleWait roleWait;
    private final Supplier<Optional<Epoch>> admitted;
    private final StartQueue startQueue = new StartQueue();
    private final SkippedJobs skipped;
    private final Map<Object, CompletableFuture<Void>> futures = new ConcurrentHashMap<>();

    /** @param admitted the epoch that is held, unless its work must stop */
    JobGate(
            InstanceIncarnation instance,
            JobCalls calls,
            RoleWait roleWait,
            Supplier<Optional<Epoch>> admitted,
            SkippedJobs skipped) {
        this.skipped = skipped;
        this.instance = instance;
        this.calls = calls;
        this.roleWait = roleWait;
        this.admitted = admitted;
    }

    /**
     * Returns whether the job has run.
     *
     * @param wrapper the same for all calls of this job
     * @param jobClass names the job
     */
    boolean call(Object wrapper, Class<?> jobClass, PrimaryTask job) throws Exception {
        if (calls.currentEpoch().isPresent()) {
            return callInner(job);
        }
        boolean hasRun = runInTurn(wrapper, job);
        if (!hasRun) {
            skipped.add(jobClass.getName());
        }
        return hasRun;
    }

    /** Returns the future of a job that has begun. A stop waits for it. */
    <T> Optional<CompletionStage<T>> start(AsyncPrimaryJob<T> job) throws Exception {
        AtomicReference<@Nullable CompletionStage<T>> started = new AtomicReference<>();
        call(job.getClass(), job.getClass(), epoch -> {
            CompletionStage<T> stage = job.start(epoch);
            CompletableFuture<Void> end = new CompletableFuture<>();
            var _ = stage.whenComplete((result, failure) -> end.complete(null));
            Object key = new Object();
            futures.put(key, end);
            var _ = end.thenRun(() -> futures.remove(key));
            started.set(stage);
        });
        return Optional.ofNullable(started.get());
    }

    /** Completes when the runs that are in progress now have ended, with the futures that they return. */
    CompletableFuture<Void> allEnded() {
        return calls.allEnded()
                .thenCompose(ended -> CompletableFuture.allOf(futures.values().toArray(CompletableFuture<?>[]::new)));
    }

    /** Names what {@link #allEnded} waits for. */
    List<String> unfinished() {
        return Stream.concat(
                        calls.running().stream().map(JobGate::describe),
                        futures.isEmpty() ? Stream.empty() : Stream.of("the future of a job"))
                .toList();
    }

    private boolean runInTurn(Object wrapper, PrimaryTask job) throws Exception {
        Optional<StartQueue.Place> queued = startQueue.enter(wrapper, !roleWait.hasEnded());
        if (queued.isEmpty()) {
            return run(job);
        }
        try (StartQueue.Place place = queued.get()) {
            roleWait.await();
            if (admitted.get().isPresent()) {
                roleWait.awaitUntil(StartQueue.LIMIT, place.turn(), startQueue::dissolve);
            }
            return place.turn().isDone() && run(job);
        }
    }

    /** Ends the waits of all calls, which are then skipped. */
    void workMustStop() {
        startQueue.dissolve();
    }

    /** Names a run by the outermost method that a gate has called, and by its thread. */
    private static String describe(JobCall call) {
        List<StackTraceElement> frames = List.of(call.thread().getStackTrace()).reversed(); // The outermost first.
        Predicate<StackTraceElement> isGate = frame -> frame.getClassName().equals(JobGate.class.getName());
        String job = frames.stream()
                .dropWhile(isGate.negate())
                .filter(frame -> !isGate.test(frame) && !frame.getClassName().contains("$$Lambda"))
                .findFirst()
                .map(frame -> "%s.%s (line %s) "
                        .formatted(frame.getClassName(), frame.getMethodName(), frame.getLineNumber()))
                .orElse("");
        return "the job " + job + "on thread " + call.name();
    }

    /** A request to stop doesn't end the run: if its last step were skipped, the next primary could repeat the others. */
    private boolean callInner(PrimaryTask job) throws Exception {
        if (run(job)) {
            return true;
        }
        LOG.log(
                Level.WARNING,
                "{0} epoch={1} skips a part of a job: the lease has ended",
                instance,
                calls.currentEpoch().orElseThrow());
        return false;
    }

    private boolean run(PrimaryTask job) throws Exception {
        Optional<JobCall> begun = calls.begin(Thread.currentThread().getName(), admitted);
        if (begun.isEmpty()) {
            return false;
        }
        try (JobCall call = begun.get()) {
            job.run(call.epoch());
            call.markReturned();
            return true;
        }
    }
}
