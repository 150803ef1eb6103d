package dev.coordinator.spring;

/**
 * Thrown by a {@link PrimaryOnly} method that isn't run, because this instance doesn't work as the primary.
 *
 * <p>A {@code void} method is skipped instead if each instance gets the call: from a {@code Scheduled} method, an event, or the start of
 * the application. Within another {@code @PrimaryOnly} method, it always throws.
 */
public final class NotPrimaryException extends IllegalStateException {

    NotPrimaryException(String message) {
        super(message);
    }
}
