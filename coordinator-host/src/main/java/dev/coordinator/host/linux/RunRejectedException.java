package dev.coordinator.host.linux;

import dev.coordinator.command.ExitStatus;

/** Exception when the program can't be run; the message says why and what to do. */
public final class RunRejectedException extends RuntimeException {

    private final int status;

    public RunRejectedException(ExitStatus status, String message) {
        this(status.code(), message);
    }

    public RunRejectedException(int status, String message) {
        super(message);
        this.status = status;
    }

    /** Exit status of coordctl. */
    public int status() {
        return status;
    }
}
