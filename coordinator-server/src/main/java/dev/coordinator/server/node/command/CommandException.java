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

    /** A wrong command line, configuration, or file that it names. */
    public static CommandException usage(String message) {
        return new CommandException(ServerExitStatus.USAGE, message);
    }

    /** A data directory or a backup that doesn't allow the command. */
    public static CommandException refusal(String message) {
        return new CommandException(ServerExitStatus.DATA_REFUSED, message);
    }
}
