package dev.coordinator.client.internal;

import dev.coordinator.client.Epoch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Calls of guarded jobs that are in progress, each on a thread of the application. The client and the Spring starter
 * share these rules. Thread-safe.
 */
public final class JobCalls {

    /** Of all memberships, because a job of one pool may call a job of another. */
    private static final ThreadLocal<@Nullable JobCall> INNERMOST = new ThreadLocal<>();

    private final Predicate<Epoch> isHeld;
    private final List<JobCall> calls = new ArrayList<>();

    /** Not static, because each membership has epochs of its own. */
    @SuppressWarnings("ThreadLocalUsage")
    private final ThreadLocal<@Nullable Epoch> current = new ThreadLocal<>();

    /** @param isHeld whether this instance holds the lease in that epoch now */
    public JobCalls(Predicate<Epoch> isHeld) {
        this.isHeld = isHeld;
    }

    /**
     * Begins a call on this thread; empty if the job must not run. A call from within a run is part of that run. It needs
     * only the lease, because skipping it would leave the work half done.
     */
    public Optional<JobCall> begin(String name, Supplier<Optional<Epoch>> admitted) {
        Optional<Epoch> outer = currentEpoch();
        return outer.isPresent() ? outer.filter(isHeld).map(this::enter) : beginRun(name, admitted);
    }

    /**
     * Begins a run, which a stop waits for.
     *
     * @param admitted the epoch in which runs may begin. It must be empty before a stop looks for runs
     */
    public synchronized Optional<JobCall> beginRun(String name, Supplier<Optional<Epoch>> admitted) {
        Optional<JobCall> call = admitted.get().filter(isHeld).map(epoch -> new JobCall(name, epoch));
        call.ifPresent(calls::add);
        return call;
    }

    /** Makes the calls of this thread part of work that a stop already waits for. */
    public JobCall enter(Epoch epoch) {
        return new JobCall("", epoch);
    }

    /** Returns the epoch of the work that this thread is part of. */
    public Optional<Epoch> currentEpoch() {
        return Optional.ofNullable(current.get());
    }

    public synchronized List<JobCall> running() {
        return List.copyOf(calls);
    }

    /** Completes when the runs that are in progress now have ended. */
    public CompletableFuture<Void> allEnded() {
        return CompletableFuture.allOf(running().stream().map(call -> call.end).toArray(CompletableFuture<?>[]::new));
    }

    /** Interrupts each run whose lease has ended, once. */
    public synchronized void interruptUnlessIn(Optional<Epoch> held) {
        for (JobCall call : calls) {
            if (!call.hasLostLease && !held.equals(Optional.of(call.epoch))) {
                call.hasLostLease = true;
                call.interrupt();
            }
        }
    }

    /** Counts a run as ended if it has called {@link System#exit}. */
    public void endIfExiting() {
        running().stream().filter(call -> isExiting(call.thread)).forEach(call -> call.end.complete(null));
    }

    /** Returns the calls in progress on this thread, in all pools, the innermost first. */
    public static List<JobCall> ofThisThread() {
        List<JobCall> enclosing = new ArrayList<>();
        for (JobCall call = INNERMOST.get(); call != null; call = call.enclosing.orElse(null)) {
            enclosing.add(call);
        }
        return enclosing;
    }

    /** Records that a wrapper has caught a failure, so that the calls around it on this thread never see it. */
    public static void failureHidden() {
        for (JobCall call = INNERMOST.get(); call != null; call = call.enclosing.orElse(null)) {
            if (call.wasInterrupted) {
                call.hasMissedInterrupt = true;
            }
        }
    }

    /** Whether the thread is in {@link System#exit}, which never returns, and waits for the shutdown hooks. */
    public static boolean isExiting(Thread thread) {
        return Stream.of(thread.getStackTrace())
                .anyMatch(frame -> frame.getClassName().equals("java.lang.Shutdown"));
    }

    /** Call of a job. The thread that has begun it must close it. */
    public final class JobCall implements AutoCloseable {

        private final Thread thread = Thread.currentThread();
        private final CompletableFuture<Void> end = new CompletableFuture<>();
        private final Optional<Epoch> outer = currentEpoch();
        private final Optional<JobCall> enclosing = Optional.ofNullable(INNERMOST.get());
        private final String name;
        private final Epoch epoch;
        private volatile boolean wasInterrupted;
        private volatile boolean hasReturned;
        private boolean hasMissedInterrupt;
        private boolean hasLostLease;

        private JobCall(String name, Epoch epoch) {
            this.name = name;
            this.epoch = epoch;
            current.set(epoch);
            INNERMOST.set(this);
        }

        public String name() {
            return name;
        }

        public Epoch epoch() {
            return epoch;
        }

        public Thread thread() {
            return thread;
        }

        /** Whether the run was interrupted, even if it has cleared the flag of its thread. */
        public boolean wasInterrupted() {
            return wasInterrupted;
        }

        /** Records an interrupt that other code has sent to this run. */
        public void markInterrupted() {
            wasInterrupted = true;
        }

        /** Records that the job has ended without an exception. */
        public void markReturned() {
            hasReturned = !hasMissedInterrupt;
        }

        /** Whether the job has ended without an exception, and no wrapper has caught one for it after an interrupt. */
        public boolean hasReturned() {
            return hasReturned;
        }

        /** Interrupts the run, unless it has ended. */
        public void interrupt() {
            synchronized (JobCalls.this) {
                if (calls.contains(this)) {
                    wasInterrupted = true;
                    thread.interrupt();
                }
            }
        }

        @Override
        public void close() {
            outer.ifPresentOrElse(current::set, current::remove);
            enclosing.ifPresentOrElse(INNERMOST::set, INNERMOST::remove);
            synchronized (JobCalls.this) {
                calls.remove(this);
            }
            if (wasInterrupted) {
                Thread.interrupted(); // The scheduler's next job must not receive this interrupt.
            }
            end.complete(null);
        }
    }
}
