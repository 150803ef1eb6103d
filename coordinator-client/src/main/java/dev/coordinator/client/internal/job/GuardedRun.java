package dev.coordinator.client.internal.job;

import dev.coordinator.client.Epoch;
import java.util.Optional;

/** Run of a job or of another guarded call. The lease isn't released until it has ended. Thread-safe. */
public interface GuardedRun {

    Epoch epoch();

    /** Whether the client has interrupted the run, even if that has cleared the flag of its thread. */
    boolean wasInterrupted();

    /** Frees the thread that has begun the run, which continues elsewhere. Call it on that thread. */
    void leaveThread();

    /** Ends the run. Call it on the thread that has begun it, or on any thread after {@link #leaveThread}. */
    void end(Optional<Throwable> failure);
}
