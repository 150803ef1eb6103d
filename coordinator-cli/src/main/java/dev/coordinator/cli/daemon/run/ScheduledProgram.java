package dev.coordinator.cli.daemon.run;

import dev.coordinator.cli.text.SanitizedText;
import dev.coordinator.client.CheckpointException;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.MemberStatus;
import dev.coordinator.client.Membership;
import dev.coordinator.client.internal.job.JobDefinition;
import dev.coordinator.client.internal.job.JobRunner;
import dev.coordinator.time.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/**
 * Program that the primary starts at its due times. It runs on the thread of the {@link Supervisor}; other threads may
 * replace or remove it, which takes effect between two runs.
 */
final class ScheduledProgram {

    /**
     * How long the primary of a removed job waits before it deletes the record. Standbys that have removed the job too
     * leave the pool in this time. A host that joins later with the job begins a new record, and its clock must have
     * passed the last due time by then.
     */
    static final Duration REMOVAL_DELAY = Duration.ofSeconds(5);

    private static final Duration SECOND = Duration.ofSeconds(1);

    /** What the supervisor does for the schedule during one epoch as primary. */
    interface Supervision {

        /** Whether this instance may still start runs. */
        boolean continues();

        /** Whether a signal is ending coordctl. */
        boolean isLast();

        /** Pauses; an event ends the pause early. */
        void rest(Duration longest);

        /** Runs the program under a watchdog. Returns empty if it was not started. */
        Optional<Exit> runToEnd(ProcessSpec program);

        /** Waits for a write, which ends with the lease at the latest. Returns false if coordctl ends first. */
        boolean awaitWrite(Future<?> write);
    }

    /** @param wasCutOff whether the program was asked to stop. Its work is then incomplete, whatever its status is */
    record Exit(int status, boolean wasCutOff) {}

    private record Version(JobDefinition definition, ProcessSpec program) {}

    private final Consumer<String> reporter;
    private final Time time;
    private final JobRunner runner;

    /** Empty once the job was removed. */
    private volatile Optional<Version> wanted;

    private JobDefinition definition;
    private boolean hasLeft;
    private boolean hasReportedPause;

    ScheduledProgram(JobDefinition definition, ProcessSpec program, Consumer<String> reporter, Time time) {
        this.reporter = reporter;
        this.time = time;
        this.wanted = Optional.of(new Version(definition, program));
        this.definition = definition;
        this.runner = new JobRunner(definition, reporter, time);
    }

    void replace(JobDefinition newDefinition, ProcessSpec program) {
        wanted = Optional.of(new Version(newDefinition, program));
    }

    void remove() {
        wanted = Optional.empty();
    }

    /** Whether the job was removed, and its record is deleted or in the care of another host. It stays true. */
    boolean mayLeave(Membership membership) {
        hasLeft = hasLeft || (wanted.isEmpty() && hasOtherPrimary(membership));
        return hasLeft;
    }

    boolean hasLeft() {
        return hasLeft;
    }

    private static boolean hasOtherPrimary(Membership membership) {
        return membership
                .primary()
                .filter(primary ->
                        !primary.instanceId().equals(membership.member().instanceId()))
                .isPresent();
    }

    /** Runs the program at its due times. Returns the exit status if a signal has ended coordctl during a run. */
    OptionalInt serve(Membership membership, Epoch epoch, Supervision term) {
        boolean announced = false;
        while (term.continues()) {
            Optional<Version> version = wanted;
            if (version.isEmpty()) {
                deleteRecord(membership, epoch, term);
                continue;
            }
            announced &= !adopt(version.get().definition());
            Optional<Instant> due = settle(runner.advance(membership, epoch), term);
            if (due.isPresent()) {
                OptionalInt status = run(version.get().program(), due.get(), membership, epoch, term);
                if (term.isLast() && !term.continues()) {
                    return status;
                }
                announced = false;
            } else if (!announced) {
                announced = true;
                reporter.accept("The next run is due at " + nextDueTime() + ".");
            } else {
                term.rest(SECOND.minusMillis(time.millis() % 1_000)); // Due times are whole seconds.
            }
        }
        return OptionalInt.empty();
    }

    /** Returns whether the definition is a new one. */
    private boolean adopt(JobDefinition latest) {
        if (latest.equals(definition)) {
            return false;
        }
        definition = latest;
        runner.redefine(latest);
        return true;
    }

    private Instant nextDueTime() {
        return Instant.ofEpochSecond(definition.schedule().after(time.instant().getEpochSecond()));
    }

    private OptionalInt run(ProcessSpec program, Instant due, Membership membership, Epoch epoch, Supervision term) {
        reporter.accept("Starting the run for " + due + ".");
        Optional<Exit> exit =
                term.runToEnd(program.forLease(epoch.toString(), "SCHEDULED").with("COORDINATOR_DUE", due.toString()));
        if (exit.isEmpty()) {
            settle(runner.cancel(membership, epoch), term);
            return OptionalInt.empty();
        }
        int status = exit.get().status();
        if (exit.get().wasCutOff()) {
            reporter.accept("The run for " + due + " was interrupted, status " + status + ".");
            settle(runner.interrupt(membership, epoch, status), term);
        } else {
            reporter.accept("The run for " + due + " exited with " + status + ".");
            settle(runner.finish(membership, epoch, status), term);
        }
        return OptionalInt.of(status);
    }

    /** The last host that has had the job deletes its record. Otherwise the job would be overdue for ever. */
    private void deleteRecord(Membership membership, Epoch epoch, Supervision term) {
        long start = time.nanoTime();
        while (time.since(start).compareTo(REMOVAL_DELAY) < 0) {
            term.rest(SECOND);
            if (wanted.isPresent() || !term.continues()) {
                return;
            }
        }
        if (isPoolPaused(membership) || !refreshStatus(membership, epoch, term) || wanted.isPresent()) {
            return;
        }
        MemberStatus status = membership.status();
        if (!status.nextInLine().isEmpty()) {
            hasLeft = true;
            reporter.accept("The job is no longer in the file, but "
                    + SanitizedText.of(status.nextInLine().get(0)) + " still has it, and takes over its record.");
        } else if (!isPoolPaused(membership)) {
            settle(runner.remove(membership, epoch), term);
            hasLeft = !hasRecord(membership, epoch);
            if (hasLeft) {
                reporter.accept("The job is no longer in the file, so its record was deleted.");
            }
        }
    }

    /** A paused pool shows no standbys, so its primary can't tell whether another host still has the job. */
    private boolean isPoolPaused(Membership membership) {
        boolean isPaused = membership.status().paused();
        if (isPaused && !hasReportedPause) {
            reporter.accept("The job is no longer in the file. Its record stays until its pool is resumed.");
        }
        hasReportedPause = isPaused;
        return isPaused;
    }

    /**
     * Writes the record as it is, because the confirmation names the current standbys. The last check-in may be older
     * than the change of the files. Returns whether the write was confirmed.
     */
    private boolean refreshStatus(Membership membership, Epoch epoch, Supervision term) {
        try {
            String record =
                    membership.checkpoints(epoch).get(definition.checkpoint()).orElse("");
            CompletableFuture<Void> write =
                    membership.writeCheckpointsAsync(epoch, Map.of(definition.checkpoint(), record));
            return term.awaitWrite(write) && !write.isCompletedExceptionally();
        } catch (CheckpointException leaseEnded) {
            return false;
        }
    }

    private boolean hasRecord(Membership membership, Epoch epoch) {
        try {
            return membership.checkpoints(epoch).get(definition.checkpoint()).isPresent();
        } catch (CheckpointException leaseEnded) {
            return true;
        }
    }

    private Optional<Instant> settle(Future<?> write, Supervision term) {
        return term.awaitWrite(write) ? runner.settle() : Optional.empty();
    }
}
