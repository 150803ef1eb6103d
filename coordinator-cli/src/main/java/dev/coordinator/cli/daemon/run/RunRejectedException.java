package dev.coordinator.cli.daemon.run;

import dev.coordinator.cli.command.ExitStatus;

/** Exception when the program can't be run; the message says why and what to do. */
public final class RunRejectedException extends RuntimeException {

    private static final long serialVersionUID = 1;

    private final int status;

    RunRejectedException(ExitStatus status, String message) {
        this(status.code(), message);
    }

    RunRejectedException(int status, String message) {
        super(message);
        this.status = status;
    }

    /** Exit status of coordctl. */
    public int status() {
        return status;
    }
}
