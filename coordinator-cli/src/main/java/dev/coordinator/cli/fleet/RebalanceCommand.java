package dev.coordinator.cli.fleet;

import dev.coordinator.command.UsageException;
import dev.coordinator.v1.MovePrimariesRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "rebalance",
        description = {
            "Even out the primaries over the hosts, with the fewest switchovers.",
            "A primary moves to any instance that is electable, on time and not cordoned, even one of lower priority.",
            "It stays while one of its scheduled jobs is running, if its pool is paused, or if failback would undo the",
            "move. If that keeps the hosts uneven, or a handover fails, the exit status is 1. No primary leaves its",
            "preferred site. It is safe to run the command again.",
        },
        footer = {
            "",
            "  coordctl rebalance --by host --dry-run",
            "  coordctl rebalance --by zone --prefix shard- --parallel 8",
        })
public final class RebalanceCommand extends FleetCommand {

    @Option(
            names = "--by",
            order = 1,
            required = true,
            paramLabel = "LABEL",
            description = "Label whose values get equal numbers of primaries, such as host or zone.")
    private String label = "";

    @Override
    MovePrimariesRequest.Builder goal() {
        if (label.isEmpty() || label.contains("=")) {
            throw new UsageException("--by must be the name of a label, such as host, not '" + label + "'.");
        }
        return MovePrimariesRequest.newBuilder().setEvenBy(label);
    }
}
