package dev.coordinator.client.internal.job;

import dev.coordinator.client.Epoch;
import dev.coordinator.v1.JobIncidentKind;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;

/**
 * Run of a job that is a program. It is recorded when its command exits, and what that leaves in the background continues beside
 * later runs. A move of the lease waits for both. Thread-safe; no method blocks.
 */
public interface ProgramRun {

    /** What the body of such a job returns. */
    @FunctionalInterface
    interface Launcher {

        /** Takes the run over. It must end with {@link #cancel}, or with {@link #record} and {@link #end}. */
        void launch(ProgramRun run);
    }

    Epoch epoch();

    Instant due();

    /** Completes when its processes must stop, with the cause. That happens on the event loop, which must not wait. */
    CompletableFuture<JobIncidentKind> interruption();

    /** Why its processes were stopped. Unless the scheduler has asked for that, it counts as interrupted. */
    default JobIncidentKind causeOfStop() {
        return interruption().getNow(JobIncidentKind.JOB_INCIDENT_KIND_INTERRUPTED);
    }

    /** Takes the start back, because nothing has run. This primary or the next one starts it again. */
    void cancel();

    /** Records the end of the command. */
    void record(RunEnd end);

    /** Shows that its processes outlive the command. */
    void continueInBackground();

    /** Call it when none of its processes lives. */
    void end();
}
