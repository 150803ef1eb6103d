package dev.coordinator.cli.bundle;

import dev.coordinator.command.CommandGroup;
import picocli.CommandLine.Command;

@Command(
        name = "debug",
        description = "Collect diagnostics for support.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {"", "  coordctl debug bundle"})
public final class DebugCommand extends CommandGroup {}
