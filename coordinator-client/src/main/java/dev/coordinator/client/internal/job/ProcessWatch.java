package dev.coordinator.client.internal.job;

/** Watch on the processes that work starts on one thread. The lease isn't released until they have ended. Thread-safe. */
public interface ProcessWatch {

    /** Call it before an interrupt: a process that the work then ends no longer shows its children. */
    void beforeInterrupt();

    /** Call it when the work has returned, before its thread ends. */
    void collect();
}
