package dev.coordinator.spring;

/**
 * Thrown by a {@link PrimaryOnly} method that returns a value, if this instance isn't primary.
 *
 * <p>A nested call throws it too, even of a {@code void} method, if the lease has ended since the outer
 * {@code @PrimaryOnly} method began.
 */
public final class NotPrimaryException extends IllegalStateException {

    NotPrimaryException(String message) {
        super(message);
    }
}
