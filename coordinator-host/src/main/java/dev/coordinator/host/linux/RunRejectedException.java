package dev.coordinator.host.linux;

import dev.coordinator.command.ExitStatus;

/** Exception when the program can't be run; the message says why and what to do. */
public sealed class RunRejectedException extends RuntimeException {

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

    /** A process of an earlier coordctl process still lives, so this host must not start the program. */
    public static final class EarlierProgramLives extends RunRejectedException {

        public EarlierProgramLives(String message) {
            super(ExitStatus.PRECONDITION, message);
        }
    }
}
