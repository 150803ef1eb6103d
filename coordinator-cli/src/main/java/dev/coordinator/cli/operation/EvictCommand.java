package dev.coordinator.cli.operation;

import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.UnsignedLongConverter;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.connection.PoolQueries;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.v1.EvictRequest;
import dev.coordinator.v1.EvictResponse;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.Outlook;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "evict",
        description = {
            "Evict an instance from a pool: its current process can't join again.",
            "After a restart the instance has a new incarnation and may join again. To prevent it from being",
            "primary, use 'coordctl cordon'.",
            "If the instance is the primary, the command asks for confirmation. The primary is then asked to stop,",
            "and its lease is no longer renewed. The next instance takes over when the primary has stopped or its",
            "lease has ended.",
        },
        footer = {
            "",
            "  coordctl evict orders app-3 --comment 'unknown test machine'",
            "  coordctl evict orders app-1 --yes",
            "",
            "Safe to repeat only with --incarnation, because otherwise it evicts the incarnation that is",
            "current at that time. To list them: coordctl instances POOL -o wide",
        })
public final class EvictCommand extends PoolOperation {

    @Parameters(index = "1", paramLabel = "INSTANCE", description = "The instance; must be known to the pool.")
    private String instance = "";

    @Option(
            names = "--incarnation",
            paramLabel = "NUMBER",
            converter = UnsignedLongConverter.class,
            description = "Evict only this incarnation; no error if it is not current any more.")
    private long incarnation;

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean yes;

    @Override
    public Integer call() {
        EvictResponse response;
        Pool before;
        try (ClusterClient cluster = context.clusterClient()) {
            before = PoolQueries.fetch(cluster, pool);
            long evicted = incarnation != 0
                    ? incarnation
                    : PoolQueries.findInstance(cluster, pool, instance)
                            .map(Instance::getIncarnation)
                            .orElse(0L);
            boolean isPrimary = before.getPrimary().getInstanceId().equals(instance);
            if (isPrimary && !yes && !context.confirm(warning(before), instance)) {
                return ExitStatus.FAILED.code();
            }
            response = request(cluster, evicted, before, isPrimary);
        }
        context.printResult(response, text(response.getOutlook(), before));
        if (!context.json()) {
            context.printNotice("After a restart it may join again. To keep it from being primary: coordctl cordon "
                    + pool + " " + instance);
        }
        return ExitStatus.OK.code();
    }

    /**
     * Without {@code --yes}, the request depends on the pool as it was read, also if that needed no question: the
     * instance may have become primary since. If the result is unknown, a request is repeated only if it names the
     * incarnation, and hasn't ended its own condition.
     */
    private EvictResponse request(ClusterClient cluster, long evicted, Pool before, boolean isPrimary) {
        EvictRequest.Builder request = EvictRequest.newBuilder()
                .setPool(pool)
                .setInstanceId(instance)
                .setIncarnation(evicted)
                .setRequestedBy(requester.requestedBy(context))
                .setComment(requester.comment());
        if (!yes) {
            request.setEpoch(before.getPrimary().getEpoch())
                    .setLastAction(before.getLastAction())
                    .setSuccessor(isPrimary ? successorId(before) : "");
        }
        return evicted == 0 || (isPrimary && !yes)
                ? cluster.writeOnce(PoolOperationsServiceGrpc.getEvictMethod(), request.build())
                : cluster.write(PoolOperationsServiceGrpc.getEvictMethod(), request.build());
    }

    private List<String> warning(Pool before) {
        List<String> lines = new ArrayList<>();
        lines.add(instance + " is the primary of " + pool
                + ". It is asked to stop, and its lease is no longer renewed. The lease ends in "
                + DurationText.atMost(before.getLeaseRemainingMs()) + " at the latest.");
        lines.add(successor(before));
        lines.add("This incarnation can't rejoin. For a planned handover use: coordctl switchover " + pool);
        return lines;
    }

    private String text(Outlook outlook, Pool before) {
        if (!outlook.getPrimary().equals(instance)) {
            return instance + " was evicted. " + primary(outlook);
        }
        String within =
                outlook.hasWithinMs() ? " in " + DurationText.atMost(outlook.getWithinMs()) + " at the latest" : "";
        return instance + " is asked to stop, and its lease is no longer renewed. The lease ends" + within
                + ", then the instance is evicted. "
                + (outlook.getSuccessor().isEmpty()
                        ? successor(before)
                        : "Then " + outlook.getSuccessor() + " takes over.");
    }
}
