package dev.coordinator.command;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options that name the requester of a change and its reason, as recorded in the history. */
public final class RequesterOptions {

    @Option(
            names = "--comment",
            order = 50,
            paramLabel = "TEXT",
            description = "Reason for the change, shown in the history; at most 256 characters.")
    private String comment = "";

    @Option(
            names = "--requested-by",
            order = 51,
            paramLabel = "TEXT",
            description = "Name of the requester, shown in the history and not verified. Default: your user@host.")
    @Nullable
    private String requestedBy;

    public String comment() {
        return comment;
    }

    public String requestedBy(CommandContext context) {
        return requestedBy == null ? context.userAtHost() : requestedBy;
    }
}
