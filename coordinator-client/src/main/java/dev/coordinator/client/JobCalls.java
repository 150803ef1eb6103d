package dev.coordinator.client;

import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** The calls of {@link Membership#runIfPrimary} that are in progress, each on a thread of the application. Thread-safe. */
final class JobCalls {

    private static final BackgroundLog LOG = new BackgroundLog(JobCalls.class);

    private static final class JobCall {
        final Thread thread = Thread.currentThread();
        final CompletableFuture<Void> end = new CompletableFuture<>();
        final Epoch epoch;
        boolean wasInterrupted;

        JobCall(Epoch epoch) {
            this.epoch = epoch;
        }
    }

    private final Predicate<Epoch> canStart;
    private final List<JobCall> calls = new ArrayList<>();

    /** @param canStart must be false before a stop calls {@link #allEnded}, so that no job begins unnoticed */
    JobCalls(Predicate<Epoch> canStart) {
        this.canStart = canStart;
    }

    static void logFailure(Member member, Exception failure) {
        LOG.log(
                Level.ERROR,
                "pool=" + member.pool() + " instance=" + member.instanceId() + " a job has failed",
                failure);
    }

    /** Runs the job on this thread, unless no work may start in this epoch. Returns whether it has run. */
    boolean run(Epoch epoch, PrimaryTask job) throws Exception {
        JobCall call = new JobCall(epoch);
        if (!admit(call)) {
            return false;
        }
        try {
            job.run(epoch);
            return true;
        } finally {
            remove(call);
            call.end.complete(null);
        }
    }

    private synchronized boolean admit(JobCall call) {
        return canStart.test(call.epoch) && calls.add(call);
    }

    /** The thread belongs to a scheduler, whose next job must not receive an interrupt that was meant for this one. */
    private synchronized void remove(JobCall call) {
        calls.remove(call);
        if (call.wasInterrupted) {
            Thread.interrupted();
        }
    }

    /** Completes when the calls that are in progress now have ended. */
    synchronized CompletableFuture<Void> allEnded() {
        return CompletableFuture.allOf(calls.stream().map(call -> call.end).toArray(CompletableFuture<?>[]::new));
    }

    /** Interrupts each call whose lease has ended, once. */
    synchronized void interruptUnlessIn(Optional<Epoch> held) {
        for (JobCall call : calls) {
            if (!call.wasInterrupted && !held.equals(Optional.of(call.epoch))) {
                call.wasInterrupted = true;
                call.thread.interrupt();
            }
        }
    }

    /** Counts a job as ended if it has called {@link System#exit}; see {@link PrimaryTaskRunner#endIfExiting}. */
    void endIfExiting() {
        current().stream()
                .filter(call -> PrimaryTaskRunner.isExiting(call.thread))
                .forEach(call -> call.end.complete(null));
    }

    boolean isRunningOnCurrentThread() {
        return current().stream().anyMatch(call -> call.thread.equals(Thread.currentThread()));
    }

    private synchronized List<JobCall> current() {
        return List.copyOf(calls);
    }
}
