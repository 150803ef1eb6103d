package dev.coordinator.cli.fleet;

import dev.coordinator.command.CliCommand;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.RequesterOptions;
import dev.coordinator.command.UsageException;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.connection.PoolQueries;
import dev.coordinator.command.text.Formats;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.v1.DeletePoolRequest;
import dev.coordinator.v1.DeletePoolResponse;
import dev.coordinator.v1.Outlook;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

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
            "  coordctl pool delete --prefix orders/task- --dry-run",
        })
public final class PoolDeleteCommand extends CliCommand {

    @Parameters(paramLabel = "POOL", arity = "0..1", description = "The pool.")
    private @Nullable String name;

    @Option(
            names = "--prefix",
            paramLabel = "TEXT",
            description = "In place of POOL: all pools whose names start with this, after a preview.")
    private @Nullable String prefix;

    @Option(names = "--dry-run", description = "With --prefix: show the preview, but delete nothing.")
    private boolean isDryRun;

    @Mixin
    private final RequesterOptions requester = new RequesterOptions();

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean yes;

    @Override
    public Integer call() {
        if (name != null && prefix == null && !isDryRun) {
            return deleteOne(name);
        }
        if (name != null || prefix == null) {
            throw new UsageException("Give either POOL, or --prefix with an optional --dry-run.");
        }
        if (prefix.isEmpty()) {
            throw new UsageException("--prefix must not be empty, because that would delete all pools.");
        }
        return new PrefixDeletion(context, prefix)
                .run(isDryRun, yes, this::request)
                .code();
    }

    private DeletePoolRequest.Builder request(String pool) {
        return DeletePoolRequest.newBuilder()
                .setPool(pool)
                .setRequestedBy(requester.requestedBy(context))
                .setComment(requester.comment());
    }

    private int deleteOne(String pool) {
        DeletePoolResponse response;
        try (ClusterClient cluster = context.clusterClient()) {
            DeletePoolRequest.Builder request = request(pool);
            if (!yes) {
                Pool shown = PoolQueries.fetch(cluster, pool);
                if (!context.confirm(warning(shown), pool)) {
                    return ExitStatus.FAILED.code();
                }
                request.setEpoch(shown.getPrimary().getEpoch()).setLastAction(shown.getLastAction());
            }
            response = cluster.writeOnce(PoolOperationsServiceGrpc.getDeletePoolMethod(), request.build());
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
        lines.add("This deletes " + current.getName() + " with "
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
