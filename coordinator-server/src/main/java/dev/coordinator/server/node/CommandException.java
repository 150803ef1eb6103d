package dev.coordinator.server.node;

import java.io.IOException;

/** Refusal of a command, with the reason. Nothing was changed. */
final class CommandException extends IOException {

    private final int status;

    /** @param status exit status of the process */
    CommandException(int status, String message) {
        super(message);
        this.status = status;
    }

    int status() {
        return status;
    }
}
