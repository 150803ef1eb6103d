package dev.coordinator.spring;

import dev.coordinator.client.Epoch;
import dev.coordinator.time.Time;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.HashSet;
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
    /** Not static, because another application context in this process has epochs of its own. */
    @SuppressWarnings("ThreadLocalUsage")
    private final ThreadLocal<@Nullable Epoch> current = new ThreadLocal<>();

    private final Set<Run> running = new HashSet<>();
    private final Set<Runnable> deferred = new LinkedHashSet<>();
    private Optional<Epoch> admitted = Optional.empty();
    private Optional<Thread> closing = Optional.empty();

    /** @param isHeld whether this instance holds the lease in that epoch now */
    PrimaryRuns(Predicate<Epoch> isHeld, Time time) {
        this.isHeld = isHeld;
        this.time = time;
    }

    private static final class Run {
        final Epoch epoch;
        final Method method;
        final Thread thread = Thread.currentThread();
        boolean interrupted;

        Run(Epoch epoch, Method method) {
            this.epoch = epoch;
            this.method = method;
        }
    }

    @Override
    public Epoch get() {
        Epoch epoch = current.get();
        if (epoch == null) {
            throw new IllegalStateException("there is no current epoch, because no @PrimaryOnly method runs in this"
                    + " thread. Read the epoch in that method, and pass it on to other threads");
        }
        return epoch;
    }

    boolean isInRun() {
        return current.get() != null;
    }

    /**
     * Runs the method if this instance is primary.
     *
     * @param mustRun whether a standby throws even for a {@code void} method
     * @param onStart called before the method, unless that is skipped
     */
    @Nullable
    Object invoke(MethodInvocation call, boolean mustRun, Runnable onStart) throws Throwable {
        Epoch outer = current.get();
        if (outer != null) {
            return proceedWithin(outer, call, onStart);
        }
        Optional<Run> run = begin(call.getMethod());
        if (run.isEmpty()) {
            return skip(call.getMethod(), mustRun);
        }
        current.set(run.get().epoch);
        try {
            passEpoch(run.get().epoch, call);
            onStart.run();
            Object result = call.proceed();
            if (result instanceof Future<?> future) {
                awaitAsync(future);
            }
            return result;
        } finally {
            current.remove();
            end(run.get());
        }
    }

    /** Runs an action as a run of the method, if this instance is primary. */
    void runOnPrimary(Method method, Consumer<Epoch> action) {
        begin(method).ifPresent(run -> {
            try {
                callIn(run.epoch, () -> action.accept(run.epoch));
            } finally {
                end(run);
            }
        });
    }

    /** Whether the run of this thread was interrupted, even if it has cleared the flag of the thread. */
    synchronized boolean isInterrupted() {
        return running.stream().anyMatch(run -> run.thread.equals(Thread.currentThread()) && run.interrupted);
    }

    /** Records that the run of this thread, if there is one, was interrupted for its maximum duration. */
    synchronized void markInterrupted() {
        running.stream()
                .filter(run -> run.thread.equals(Thread.currentThread()))
                .forEach(run -> run.interrupted = true);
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
        Epoch outer = current.get(); // if a method of the primary closes the application
        current.set(epoch);
        try {
            callback.run();
        } finally {
            current.set(outer);
        }
    }

    /** Starts runs from now on, unless a stop has come first. */
    synchronized boolean admit(Epoch epoch, Predicate<Epoch> mayStart) {
        admitted = Optional.of(epoch).filter(mayStart);
        return admitted.isPresent();
    }

    /** Returns whether a run would be skipped. If so, keeps the action for {@link #takeDeferred}. */
    synchronized boolean deferOnStandby(Runnable onPrimary) {
        boolean isStandby = admitted.filter(isHeld).isEmpty();
        if (isStandby) {
            deferred.add(onPrimary);
        }
        return isStandby;
    }

    synchronized List<Runnable> takeDeferred() {
        List<Runnable> actions = List.copyOf(deferred);
        deferred.clear();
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
                || isInSystemExit(thread);
    }

    /** {@link System#exit} never returns, and waits until another thread has closed the application. */
    private static boolean isInSystemExit(Thread thread) {
        return Stream.of(thread.getStackTrace())
                .anyMatch(frame -> frame.getClassName().equals("java.lang.Shutdown"));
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
                && running.stream().allMatch(run -> isHeld.test(run.epoch)));
        List<Run> late = runsToAwait();
        for (Run run : late) {
            run.interrupted = true;
            run.thread.interrupt();
        }
        return late.stream().map(run -> name(run.method)).toList();
    }

    void awaitEnd() {
        awaitEndWhile(() -> true);
    }

    /** A call from within a run is part of it: to skip it silently would leave the work half done. */
    private @Nullable Object proceedWithin(Epoch outer, MethodInvocation call, Runnable onStart) throws Throwable {
        if (!isHeld.test(outer)) {
            throw new NotPrimaryException(
                    name(call.getMethod()) + " was not run: the lease of epoch " + outer + " has ended");
        }
        passEpoch(outer, call);
        onStart.run();
        return call.proceed();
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

    private static @Nullable Object skip(Method method, boolean mustRun) {
        if (mustRun || method.getReturnType() != void.class) {
            throw new NotPrimaryException(name(method) + " runs on the primary only, and this instance is a standby");
        }
        LOG.debug("skipped " + name(method) + ": this instance is a standby");
        return null;
    }

    static String name(Method method) {
        return method.getDeclaringClass().getSimpleName() + "." + method.getName() + "()";
    }

    private synchronized Optional<Run> begin(Method method) {
        Optional<Run> run = admitted.filter(isHeld).map(epoch -> new Run(epoch, method));
        run.ifPresent(running::add);
        return run;
    }

    private synchronized void end(Run run) {
        running.remove(run);
        if (run.interrupted) {
            Thread.interrupted(); // The thread continues with other work.
        }
        notifyAll();
    }

    private List<Run> runsToAwait() {
        return running.stream().filter(run -> !isClosing(run.thread)).toList();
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
