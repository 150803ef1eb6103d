package dev.coordinator.cli.operation;

import dev.coordinator.cli.command.ExitStatus;
import dev.coordinator.cli.connection.ClusterClient;
import dev.coordinator.cli.connection.PoolQueries;
import dev.coordinator.cli.text.Formats;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.v1.DeletePoolRequest;
import dev.coordinator.v1.DeletePoolResponse;
import dev.coordinator.v1.Outlook;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "delete",
        description = {
            "Delete a pool with its instances, settings, checkpoints and history.",
            "Stop the instances first, because the next check-in creates the pool again. If the pool has a primary,",
            "no lease is granted under this name until the primary's lease has ended.",
        },
        footer = {
            "",
            "  coordctl pool delete orders",
        })
public final class PoolDeleteCommand extends PoolOperation {

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean yes;

    @Override
    public Integer call() {
        DeletePoolResponse response;
        try (ClusterClient cluster = context.clusterClient()) {
            if (!yes && !context.confirm(warning(PoolQueries.fetch(cluster, pool)), pool)) {
                return ExitStatus.FAILED.code();
            }
            response = cluster.writeOnce(
                    PoolOperationsServiceGrpc.getDeletePoolMethod(),
                    DeletePoolRequest.newBuilder()
                            .setPool(pool)
                            .setRequestedBy(requester.requestedBy(context))
                            .setComment(requester.comment())
                            .build());
        }
        Outlook outlook = response.getOutlook();
        context.printResult(
                response,
                pool + " is deleted."
                        + (outlook.hasWithinMs()
                                ? " No lease is granted under this name for "
                                        + DurationText.atMost(outlook.getWithinMs())
                                        + ", because the last primary may still use its lease."
                                : ""));
        return 0;
    }

    private List<String> warning(Pool current) {
        List<String> lines = new ArrayList<>();
        lines.add("This deletes " + pool + " with "
                + Formats.count(Integer.toUnsignedLong(current.getInstances()), "instance") + " ("
                + current.getLive()
                + " live), its settings, its checkpoints and its history.");
        if (current.hasPrimary()) {
            lines.add(current.getPrimary().getInstanceId()
                    + " is the primary and is asked to stop. No lease is granted under this name for "
                    + DurationText.atMost(current.getLeaseRemainingMs()) + ", until its lease has ended.");
        }
        if (current.getLive() > 0) {
            lines.add("Stop its instances first: the next check-in creates the pool again, with default settings.");
        }
        return lines;
    }
}
