package dev.coordinator.cli.bench;

import dev.coordinator.command.CommandGroup;
import picocli.CommandLine.Command;

@Command(
        name = "bench",
        synopsisSubcommandLabel = "COMMAND",
        description = {
            "Run a benchmark against a cluster.",
            "Benchmarks create pools whose names begin with coordctl-bench:, and delete them at the end. "
                    + "They refuse to run on a cluster that has other pools.",
        },
        footer = {
            "",
            "  coordctl bench site",
            "  coordctl bench check-ins",
            "  coordctl bench failover --by death",
        })
public final class BenchCommand extends CommandGroup {}
