package dev.coordinator.client;

import dev.coordinator.client.internal.ProcessExit;
import dev.coordinator.client.internal.job.GuardedRun;
import dev.coordinator.client.internal.job.ProcessWatch;
import dev.coordinator.v1.JobIncidentKind;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Run of a job or of another guarded call, which {@link RunGate} has admitted. Thread-safe. */
final class Run implements GuardedRun {

    /** Why a run is interrupted. */
    enum Interruption {
        TIME_LIMIT("its time limit has ended"),
        OPERATOR("an operator has stopped it"),
        URGENT_MOVE("the lease must move now"),
        LEASE_ENDED("its lease has ended"),
        PLATFORM("its platform shuts down");

        final String text;

        Interruption(String text) {
            this.text = text;
        }

        JobIncidentKind incident() {
            return switch (this) {
                case TIME_LIMIT -> JobIncidentKind.JOB_INCIDENT_KIND_TIMED_OUT;
                case OPERATOR -> JobIncidentKind.JOB_INCIDENT_KIND_STOPPED;
                case URGENT_MOVE, LEASE_ENDED, PLATFORM -> JobIncidentKind.JOB_INCIDENT_KIND_INTERRUPTED;
            };
        }
    }

    /** @param due in seconds; empty for a call that has no record */
    record RunSubject(String name, OptionalLong due, Optional<Duration> timeLimit) {}

    private final RunSubject subject;
    private final Epoch epoch;
    private final long beginNanos;
    private final ProcessWatch children;
    private final Consumer<Run> onEnd;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final CompletableFuture<JobIncidentKind> interrupted = new CompletableFuture<>();

    private volatile Optional<Thread> thread = Optional.of(Thread.currentThread());
    private volatile Optional<Interruption> interruption = Optional.empty();
    private volatile Optional<Throwable> failure = Optional.empty();
    private volatile boolean isPlatformShuttingDown;
    private volatile boolean isInBackground;
    private boolean isEnding;

    Run(RunSubject subject, Epoch epoch, long beginNanos, ProcessWatch children, Consumer<Run> onEnd) {
        this.subject = subject;
        this.epoch = epoch;
        this.beginNanos = beginNanos;
        this.children = children;
        this.onEnd = onEnd;
    }

    RunSubject subject() {
        return subject;
    }

    @Override
    public Epoch epoch() {
        return epoch;
    }

    Duration age(long nowNanos) {
        return Duration.ofNanos(nowNanos - beginNanos);
    }

    /** Returns the rest of its time limit; empty if it has none, or was interrupted. */
    Optional<Duration> timeLeft(long nowNanos) {
        return subject.timeLimit().filter(_ -> !wasInterrupted()).map(limit -> limit.minus(age(nowNanos)));
    }

    Optional<Interruption> interruption() {
        return interruption;
    }

    /** Whether it has ignored the interrupt of its time limit for this long. */
    boolean hangs(long nowNanos, Duration grace) {
        return interruption.equals(Optional.of(Interruption.TIME_LIMIT))
                && age(nowNanos).compareTo(subject.timeLimit().orElseThrow().plus(grace)) >= 0;
    }

    /** Synchronized, so that the thread has its interrupt when this is true. */
    @Override
    public synchronized boolean wasInterrupted() {
        return interruption.isPresent();
    }

    Optional<Throwable> failure() {
        return failure;
    }

    CompletableFuture<Void> ended() {
        return ended;
    }

    CompletableFuture<JobIncidentKind> interrupted() {
        return interrupted;
    }

    /** Whether it is a program whose command has exited. */
    boolean isInBackground() {
        return isInBackground;
    }

    void continueInBackground() {
        isInBackground = true;
    }

    boolean isOnCurrentThread() {
        return thread.filter(Thread.currentThread()::equals).isPresent();
    }

    /** Interrupts the run once. Returns whether this call has done that. */
    synchronized boolean interrupt(Interruption cause) {
        if (isEnding || wasInterrupted()) {
            return false;
        }
        interruption = Optional.of(cause);
        thread.ifPresent(running -> {
            children.beforeInterrupt();
            running.interrupt();
        });
        interrupted.complete(cause.incident());
        return true;
    }

    @Override
    public synchronized void leaveThread() {
        if (thread.isPresent()) {
            children.collect();
            if (wasInterrupted() && isOnCurrentThread()) {
                Thread.interrupted(); // The next task of this thread must not receive the interrupt.
            }
            thread = Optional.empty();
        }
    }

    @Override
    public void end(Optional<Throwable> thrown) {
        synchronized (this) {
            if (isEnding) {
                return;
            }
            isEnding = true;
            failure = thrown;
            boolean isCut = isPlatformShuttingDown
                    && isOnCurrentThread()
                    && (thrown.isPresent() || Thread.currentThread().isInterrupted());
            leaveThread();
            if (isCut && !wasInterrupted()) {
                interruption = Optional.of(Interruption.PLATFORM);
            }
        }
        onEnd.accept(this);
        ended.complete(null);
    }

    /** See {@link dev.coordinator.client.internal.PlatformLeave#leaveWithPlatform}. */
    void beginShutdownOfPlatform() {
        if (isOnCurrentThread()) {
            end(Optional.empty());
        }
        isPlatformShuttingDown = true;
    }

    /** Ends a run that has called {@link System#exit}. That call never returns, and waits for the shutdown hooks. */
    void endIfExiting() {
        if (thread.filter(ProcessExit::isExiting).isPresent()) {
            end(Optional.of(new IllegalStateException("the run has called System.exit")));
        }
    }
}
