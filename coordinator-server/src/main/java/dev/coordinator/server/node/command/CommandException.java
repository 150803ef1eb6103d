package dev.coordinator.server.node.command;

import java.io.IOException;

/** Refusal of a command, with the reason. Nothing was changed. */
public final class CommandException extends IOException {

    private final int status;

    /** @param status exit status of the process */
    public CommandException(int status, String message) {
        super(message);
        this.status = status;
    }

    public int status() {
        return status;
    }
}
