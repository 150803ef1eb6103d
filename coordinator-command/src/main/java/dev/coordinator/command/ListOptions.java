package dev.coordinator.command;

import picocli.CommandLine.Option;

/** Options of commands that list entries. */
public final class ListOptions {

    @Option(
            names = "--limit",
            paramLabel = "N",
            defaultValue = "10000",
            description = "Maximum number of entries to show. Default: ${DEFAULT-VALUE}.")
    private int limit;

    public int limit() {
        if (limit < 1) {
            throw new UsageException("--limit must be at least 1.");
        }
        return limit;
    }
}
