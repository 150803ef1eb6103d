package dev.coordinator.cli.operation;

import dev.coordinator.command.Confirmation;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.connection.PoolQueries;
import dev.coordinator.v1.CheckpointServiceGrpc;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.UpdateCheckpointsRequest;
import dev.coordinator.v1.UpdateCheckpointsResponse;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** Command that changes checkpoints, after a confirmation. */
public abstract class CheckpointOperation extends PoolOperation {

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean yes;

    /**
     * Sends the change and prints its result.
     *
     * @param warning what it would do now
     * @param done what it has done
     */
    final int update(
            ClusterClient cluster, UpdateCheckpointsRequest.Builder change, Supplier<String> warning, String done) {
        Pool before = PoolQueries.fetch(cluster, pool);
        List<String> hint = before.hasPrimary()
                ? List.of(before.getPrimary().getInstanceId()
                        + " is primary and may overwrite this. To prevent that, stop its work first.")
                : List.of();
        if (!yes) {
            Supplier<List<String>> lines =
                    () -> Stream.concat(Stream.of(warning.get()), hint.stream()).toList();
            if (!Confirmation.ofUnchanged(context, lines.get(), pool, lines)) {
                return ExitStatus.FAILED.code();
            }
            change.setEpoch(before.getPrimary().getEpoch()).setLastAction(before.getLastAction());
        }
        // A repetition could overwrite what the primary has written since.
        UpdateCheckpointsResponse response = cluster.writeOnce(
                CheckpointServiceGrpc.getUpdateCheckpointsMethod(),
                change.setPool(pool)
                        .setRequestedBy(requester.requestedBy(context))
                        .setComment(requester.comment())
                        .build());
        context.printResult(response, done);
        if (yes) {
            hint.forEach(context::printNotice);
        }
        return ExitStatus.OK.code();
    }
}
