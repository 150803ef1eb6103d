package dev.coordinator.cli.operation;

import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.v1.CheckpointServiceGrpc;
import dev.coordinator.v1.Checkpoints;
import dev.coordinator.v1.GetCheckpointsRequest;
import dev.coordinator.v1.UpdateCheckpointsRequest;
import dev.coordinator.v1.UpdateCheckpointsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "clear",
        description = {
            "Remove checkpoints of a pool: the named ones, or all.",
            "A running primary may write them again."
        },
        footer = {
            "",
            "  coordctl checkpoint clear orders cursor",
            "  coordctl checkpoint clear orders --yes",
        })
public final class CheckpointClearCommand extends CheckpointOperation {

    @Parameters(index = "1..*", paramLabel = "NAME", description = "The checkpoints. Default: all.")
    private List<String> names = new ArrayList<>();

    @Override
    public Integer call() {
        return context.withCluster(this::clear);
    }

    private int clear(ClusterClient cluster) {
        Checkpoints before = read(cluster);
        Set<String> removed = removedFrom(before);
        List<String> unknown =
                removed.stream().filter(name -> !before.containsValues(name)).toList();
        if (!unknown.isEmpty()) {
            context.printError(pool + " has no checkpoint " + String.join(", ", unknown)
                    + ". Nothing was changed. To list them: coordctl checkpoint show " + pool);
            return ExitStatus.FAILED.code();
        }
        if (removed.isEmpty()) {
            context.printResult(
                    UpdateCheckpointsResponse.newBuilder().setCheckpoints(before),
                    "Nothing to do: " + pool + " has no checkpoints.");
            return ExitStatus.OK.code();
        }
        UpdateCheckpointsRequest.Builder change =
                UpdateCheckpointsRequest.newBuilder().setClear(names.isEmpty());
        names.forEach(name -> change.putValues(name, ""));
        return update(
                cluster,
                change,
                () -> "This removes checkpoints of " + pool + ", from which its primary continues: "
                        + String.join(", ", removedFrom(read(cluster))) + ".",
                "Removed from " + pool + ": " + String.join(", ", removed) + ".");
    }

    private Checkpoints read(ClusterClient cluster) {
        return cluster.read(
                        CheckpointServiceGrpc.getGetCheckpointsMethod(),
                        GetCheckpointsRequest.newBuilder().setPool(pool).build())
                .getCheckpoints();
    }

    private Set<String> removedFrom(Checkpoints checkpoints) {
        return new TreeSet<>(names.isEmpty() ? checkpoints.getValuesMap().keySet() : names);
    }
}
