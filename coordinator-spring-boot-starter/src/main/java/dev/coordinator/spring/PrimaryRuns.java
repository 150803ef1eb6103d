package dev.coordinator.spring;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.internal.JobCalls;
import dev.coordinator.client.internal.JobCalls.JobCall;
import dev.coordinator.time.Time;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInvocation;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

/** Runs of {@link PrimaryOnly} methods: starts them on the primary only, and ends them when it has to stop. */
final class PrimaryRuns implements CurrentEpoch {

    private static final Log LOG = LogFactory.getLog(PrimaryRuns.class);

    /** The client doesn't report that a lease has ended while it waits for a stop, so the lease is read this often. */
    static final Duration LEASE_CHECK_INTERVAL = Duration.ofMillis(100);

    private final Predicate<Epoch> isHeld;
    private final Time time;
    private final JobCalls calls;
    private final Set<Runnable> deferred = new LinkedHashSet<>();
    /** Those of the deferred runs whose initial delay has ended on the primary. They wait for a limited time. */
    private final Set<Runnable> delayed = new LinkedHashSet<>();

    private volatile Optional<Epoch> admitted = Optional.empty();
    private long admittedNanos;
    private Optional<Epoch> prepared = Optional.empty();
    private Optional<Thread> closing = Optional.empty();

    /** @param isHeld whether this instance holds the lease in that epoch now */
    PrimaryRuns(Predicate<Epoch> isHeld, Time time) {
        this.isHeld = isHeld;
        this.time = time;
        this.calls = new JobCalls(isHeld);
    }

    @Override
    public Epoch get() {
        return calls.currentEpoch()
                .orElseThrow(() -> new IllegalStateException(
                        "there is no current epoch, because no @PrimaryOnly method runs in this"
                                + " thread. Read the epoch in that method, and pass it on to other threads"));
    }

    boolean isInRun() {
        return calls.currentEpoch().isPresent();
    }

    /**
     * Runs the method if this instance is primary.
     *
     * @param mustRun whether a standby throws even for a {@code void} method
     * @param onStart called before the method, unless that is skipped
     */
    @Nullable
    Object invoke(MethodInvocation call, boolean mustRun, Runnable onStart) throws Throwable {
        boolean isNested = isInRun();
        Optional<JobCall> run = calls.begin(name(call.getMethod()), () -> admitted);
        if (run.isEmpty()) {
            return skip(call.getMethod(), mustRun);
        }
        try {
            passEpoch(run.get().epoch(), call);
            onStart.run();
            Object result = call.proceed();
            if (!isNested && result instanceof Future<?> future) {
                awaitAsync(future);
            }
            return result;
        } finally {
            end(run.get());
        }
    }

    /** Runs an action as a run of the method, if this instance is primary. */
    void runOnPrimary(Method method, Consumer<Epoch> action) {
        calls.beginRun(name(method), () -> admitted).ifPresent(run -> {
            try {
                action.accept(run.epoch());
            } finally {
                end(run);
            }
        });
    }

    /** Whether the run of this thread was interrupted, even if it has cleared the flag of the thread. */
    boolean isInterrupted() {
        return ownRuns().anyMatch(JobCall::wasInterrupted);
    }

    /** Records that the run of this thread, if there is one, was interrupted for its maximum duration. */
    void markInterrupted() {
        ownRuns().forEach(JobCall::markInterrupted);
    }

    private Stream<JobCall> ownRuns() {
        return calls.running().stream().filter(run -> run.thread().equals(Thread.currentThread()));
    }

    /**
     * Only {@code @Async} methods return futures. Spring waits for them too, but only after the run. Isn't interruptible,
     * because the lease is released at the end of the run.
     */
    private static void awaitAsync(Future<?> future) {
        boolean interrupted = false;
        while (!future.isDone()) {
            try {
                future.get();
            } catch (InterruptedException e) {
                interrupted = true;
            } catch (ExecutionException | CancellationException e) {
                LOG.debug("the caller receives this exception", e);
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Calls the application's callback for an epoch. {@link PrimaryOnly} methods that it calls belong to the epoch. */
    void callIn(Epoch epoch, Runnable callback) {
        JobCall call = calls.enter(epoch);
        try {
            callback.run();
        } finally {
            call.close();
        }
    }

    /** Starts runs from now on, unless a stop has come first. */
    synchronized boolean admit(Epoch epoch, Predicate<Epoch> mayStart) {
        admitted = Optional.of(epoch).filter(mayStart);
        admittedNanos = time.nanoTime();
        return admitted.isPresent();
    }

    /** The listeners of the grant have returned, or have had their time. They may prepare what the first runs need. */
    synchronized void markPrepared(Epoch epoch) {
        prepared = Optional.of(epoch);
    }

    /** Whether runs have been admitted for this long, and still wait for the listeners of the grant. */
    synchronized boolean isUnpreparedAfter(Duration limit) {
        return isAdmitted() && !isPrepared() && time.since(admittedNanos).compareTo(limit) >= 0;
    }

    private boolean isPrepared() {
        return admitted.isPresent() && admitted.equals(prepared);
    }

    synchronized boolean isAdmitted() {
        return admitted.filter(isHeld).isPresent();
    }

    /**
     * Returns whether a run has to wait. If so, keeps the action for {@link #takeDeferred}.
     *
     * @param isFirst whether it also waits for the listeners of the grant. Later runs don't
     */
    synchronized boolean defer(Runnable onPrimary, boolean isFirst, boolean hasInitialDelay) {
        boolean waits = !isAdmitted() || (isFirst && !isPrepared());
        if (waits) {
            deferred.add(onPrimary);
            if (hasInitialDelay && isAdmitted()) {
                delayed.add(onPrimary);
            }
        }
        return waits;
    }

    synchronized List<Runnable> takeDeferred() {
        List<Runnable> actions = List.copyOf(deferred);
        deferred.clear();
        delayed.clear();
        return actions;
    }

    /** Takes only the runs that wait for the listeners of the grant for a limited time. */
    synchronized List<Runnable> takeDelayed() {
        List<Runnable> actions = List.copyOf(delayed);
        deferred.removeAll(delayed);
        delayed.clear();
        return actions;
    }

    /** Leaves the pool. A method can close the application, and then nothing must wait for that method. */
    void close(Runnable leave) {
        setClosing(Optional.of(Thread.currentThread()));
        try {
            leave.run();
        } finally {
            setClosing(Optional.empty());
        }
    }

    private synchronized void setClosing(Optional<Thread> thread) {
        closing = thread;
        notifyAll();
    }

    /** Whether this thread closes the application or ends the process, and so waits for the caller. */
    synchronized boolean isClosing(Thread thread) {
        return thread.equals(Thread.currentThread())
                || closing.filter(thread::equals).isPresent()
                || JobCalls.isExiting(thread);
    }

    /**
     * Starts no more runs, and interrupts those that haven't ended within this time, or when the lease ends. They may
     * still run when this method returns.
     *
     * @return names of the interrupted methods
     */
    synchronized List<String> stop(Duration timeout) {
        admitted = Optional.empty();
        long start = time.nanoTime();
        awaitEndWhile(() -> time.nanoTime() - start < timeout.toNanos()
                && calls.running().stream().map(JobCall::epoch).allMatch(isHeld));
        List<JobCall> late = runsToAwait();
        late.forEach(JobCall::interrupt);
        return late.stream().map(JobCall::name).toList();
    }

    /** Returns the names of the methods that a stop waits for. */
    synchronized List<String> names() {
        return runsToAwait().stream().map(JobCall::name).toList();
    }

    void awaitEnd() {
        awaitEndWhile(() -> true);
    }

    /** Replaces null, which Spring's scheduler and other callers pass for the epoch. */
    private static void passEpoch(Epoch epoch, MethodInvocation call) {
        Class<?>[] types = call.getMethod().getParameterTypes();
        for (int i = 0; i < types.length; i++) {
            if (types[i] == Epoch.class && call.getArguments()[i] == null) {
                call.getArguments()[i] = epoch;
            }
        }
    }

    private @Nullable Object skip(Method method, boolean mustRun) {
        if (isInRun()) {
            throw new NotPrimaryException(name(method) + " was not run: the lease of epoch " + get() + " has ended");
        }
        if (mustRun || method.getReturnType() != void.class) {
            throw new NotPrimaryException(name(method) + " runs on the primary only, and this instance is a standby");
        }
        LOG.debug("skipped " + name(method) + ": this instance is a standby");
        return null;
    }

    static String name(Method method) {
        return method.getDeclaringClass().getSimpleName() + "." + method.getName() + "()";
    }

    private synchronized void end(JobCall run) {
        run.close();
        notifyAll();
    }

    private List<JobCall> runsToAwait() {
        return calls.running().stream().filter(run -> !isClosing(run.thread())).toList();
    }

    /** Isn't interruptible, because a return releases the lease. */
    private synchronized void awaitEndWhile(BooleanSupplier condition) {
        boolean interrupted = false;
        while (!runsToAwait().isEmpty() && condition.getAsBoolean()) {
            try {
                time.waitOn(this, LEASE_CHECK_INTERVAL);
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
