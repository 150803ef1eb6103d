package dev.coordinator.client;

/**
 * Registration of a {@link PrimaryTask}, or of a listener of {@link Membership#onPrimaryChange}. Close it to unregister
 * that task or listener.
 */
public interface Registration extends AutoCloseable {

    /**
     * Unregisters the task or listener. A task that is running is interrupted, and never started again. This method
     * doesn't wait for it. Safe to repeat.
     */
    @Override
    void close();
}
