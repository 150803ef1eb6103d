package dev.coordinator.cli.operation;

import dev.coordinator.command.CommandGroup;
import picocli.CommandLine.Command;

@Command(
        name = "checkpoint",
        description = "Show, set or clear the values that a primary hands to the next one.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "  coordctl checkpoint show orders",
            "  coordctl checkpoint set orders cursor=1200",
        })
public final class CheckpointCommand extends CommandGroup {}
