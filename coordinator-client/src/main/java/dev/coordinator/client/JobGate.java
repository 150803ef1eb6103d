package dev.coordinator.client;

import com.google.common.collect.Lists;
import dev.coordinator.client.internal.EventLoop;
import dev.coordinator.client.internal.JobCalls;
import dev.coordinator.client.internal.JobCalls.JobCall;
import dev.coordinator.client.internal.LateCalls;
import dev.coordinator.client.internal.LateCalls.LateCall;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Gate for the wrapped jobs of one membership: decides whether a call runs, waits or is skipped. Thread-safe. */
final class JobGate {

    private static final BackgroundLog LOG = new BackgroundLog(DefaultMembership.class);

    private final InstanceIncarnation instance;
    private final JobCalls calls;
    private final RoleWait roleWait;
    private final Supplier<Optional<Epoch>> admitted;
    private final LeaseClock clock;
    private final EventLoop eventLoop;
    /** Only for the wrappers that were called before the role was known. */
    private final Map<Object, LateCalls> lateCalls = new ConcurrentHashMap<>();

    private volatile CompletableFuture<Void> nextChange = new CompletableFuture<>();

    /** @param admitted the epoch that is held, unless its work must stop */
    JobGate(
            InstanceIncarnation instance,
            JobCalls calls,
            RoleWait roleWait,
            Supplier<Optional<Epoch>> admitted,
            LeaseClock clock,
            EventLoop eventLoop) {
        this.instance = instance;
        this.calls = calls;
        this.roleWait = roleWait;
        this.admitted = admitted;
        this.clock = clock;
        this.eventLoop = eventLoop;
    }

    /**
     * Returns whether the job has run.
     *
     * @param wrapper the same for all calls of this job
     */
    boolean call(Object wrapper, PrimaryTask job) throws Exception {
        if (calls.currentEpoch().isPresent()) {
            return callInner(job);
        }
        Optional<LateCall> queued = queueIfLate(wrapper);
        if (queued.isEmpty()) {
            return run(job);
        }
        try (LateCall late = queued.get()) {
            roleWait.await();
            return awaitTurn(late) && run(job);
        } finally {
            wakeLateCalls();
        }
    }

    private Optional<LateCall> queueIfLate(Object wrapper) {
        try {
            if (!roleWait.hasEnded()) {
                return Optional.of(lateCalls
                        .computeIfAbsent(wrapper, key -> new LateCalls())
                        .add(nowNanos()));
            }
            return Optional.ofNullable(lateCalls.get(wrapper))
                    .filter(queue -> queue.delays(nowNanos()))
                    .map(queue -> queue.add(nowNanos()));
        } catch (UncheckedIOException e) {
            return Optional.empty(); // Without a clock there is no lease, so the call is skipped.
        }
    }

    /** Returns false as soon as no job may begin, or the thread is interrupted while it waits. */
    private boolean awaitTurn(LateCall late) {
        try {
            for (CompletableFuture<Void> change = nextChange; admitted.get().isPresent(); change = nextChange) {
                Duration wait = late.remainingWait(nowNanos());
                if (wait.isZero()) {
                    if (late.isOldest()) {
                        wakeLateCalls(); // The next ones may be due with it.
                    }
                    return true;
                }
                eventLoop.awaitInJob(change, wait);
                if (!change.isDone()) {
                    return false; // A frozen process of the test kit can't wait.
                }
            }
        } catch (TimeoutException e) {
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | UncheckedIOException e) {
            LOG.log(Level.WARNING, instance + " skips a job that has waited for its turn", e);
        }
        return false;
    }

    /** Lets the calls that wait for their turn check again whether they may begin. */
    synchronized void wakeLateCalls() {
        CompletableFuture<Void> change = nextChange;
        nextChange = new CompletableFuture<>();
        change.complete(null);
    }

    private long nowNanos() {
        return clock.read().earliestNanos();
    }

    /** Names a run by the outermost method that a gate has called, and by its thread. */
    static String describe(JobCall call) {
        List<StackTraceElement> frames = Lists.reverse(List.of(call.thread().getStackTrace())); // The outermost first.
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
