package dev.coordinator.cli.bench;

import dev.coordinator.command.CliCommand;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.ProgressBar;
import dev.coordinator.command.connection.ClusterClient;
import picocli.CommandLine.Command;

@Command(
        name = "clean",
        description = {
            "Delete the pools that benchmarks have left behind.",
            "A benchmark deletes its own pools unless it was killed. A benchmark that is running loses "
                    + "its pools too.",
        },
        footer = {
            "",
            "  coordctl bench clean",
        })
public final class BenchCleanCommand extends CliCommand {

    @Override
    public Integer call() {
        try (ClusterClient cluster = context.clusterClient()) {
            BenchPools pools = new BenchPools(cluster, context.userAtHost());
            int left = BenchEnvironment.deletePools(context, pools, BenchPools.PREFIX, new ProgressBar(context));
            if (left > 0) {
                return ExitStatus.FAILED.code();
            }
            context.printNotice(
                    "All benchmark pools are deleted. Their names stay reserved until their leases have" + " expired.");
            return ExitStatus.OK.code();
        }
    }
}
