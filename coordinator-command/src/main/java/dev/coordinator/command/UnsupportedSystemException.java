package dev.coordinator.command;

/** Refusal of a command that can't work on this operating system. The message is one sentence for the user. */
public final class UnsupportedSystemException extends RuntimeException {

    public UnsupportedSystemException(String message) {
        super(message);
    }
}
