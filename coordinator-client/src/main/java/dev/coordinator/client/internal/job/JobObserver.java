package dev.coordinator.client.internal.job;

import java.time.Instant;

/** Receiver of what a {@link JobScheduler} decides, for a log of its own. It is called on the event loop, and must not block. */
public interface JobObserver {

    JobObserver NONE = new JobObserver() {};

    /** The job waits for another due time, and the cluster has its record. */
    default void nextRun(String job, Instant due) {}

    /** A run was missed or interrupted, or a record was replaced. */
    default void warning(String job, String text) {}

    /** The cluster has asked this primary to stop, and that waits for a run of the job. */
    default void moveWaitsFor(String job) {}

    /** No run starts, because the cluster rejects the records. */
    default void recordsRejected(String reason) {}
}
