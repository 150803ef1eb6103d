package dev.coordinator.command;

/** Exception for invalid arguments, options or profiles; the message says what is wrong. */
public final class UsageException extends RuntimeException {

    private static final long serialVersionUID = 1;

    public UsageException(String message) {
        super(message);
    }
}
