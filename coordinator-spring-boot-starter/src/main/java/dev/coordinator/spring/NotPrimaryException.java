package dev.coordinator.spring;

/**
 * Thrown by a {@link PrimaryOnly} method that isn't run, because this instance doesn't work as the primary.
 *
 * <p>A standby skips the runs of the scheduler instead, and the {@code void} calls of a runner or of a listener of the start.
 */
public final class NotPrimaryException extends IllegalStateException {

    NotPrimaryException(String message) {
        super(message);
    }
}
