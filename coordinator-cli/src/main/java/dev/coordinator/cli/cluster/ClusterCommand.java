package dev.coordinator.cli.cluster;

import dev.coordinator.command.CommandGroup;
import picocli.CommandLine.Command;

@Command(
        name = "cluster",
        description = "Show and change the nodes of the cluster.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "  coordctl cluster status",
            "  coordctl cluster history",
            "  coordctl cluster add n4 --api 10.0.0.4:7400 --raft 10.0.0.4:7401",
            "  coordctl cluster replace n2 n4 --api 10.0.0.4:7400 --raft 10.0.0.4:7401",
            "  coordctl cluster drain n3",
        })
public final class ClusterCommand extends CommandGroup {}
