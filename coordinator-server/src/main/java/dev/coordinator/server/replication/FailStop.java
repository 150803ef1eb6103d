package dev.coordinator.server.replication;

/**
 * Stops the node after an error that it must not survive: it cannot write its log, decode an entry or hold an
 * invariant. The node sends no further response.
 */
@FunctionalInterface
public interface FailStop {

    /**
     * Logs the reason and ends the process with a distinct exit status. Returns at once; only the first call has an
     * effect.
     */
    void stop(String why, Throwable cause);
}
