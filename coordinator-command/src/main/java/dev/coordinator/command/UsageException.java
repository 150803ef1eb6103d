package dev.coordinator.command;

/** Exception for invalid arguments, options or profiles; the message says what is wrong. */
public final class UsageException extends RuntimeException {

    public UsageException(String message) {
        super(message);
    }
}
