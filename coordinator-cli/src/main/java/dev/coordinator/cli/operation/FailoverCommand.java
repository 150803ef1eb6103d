package dev.coordinator.cli.operation;

import dev.coordinator.cli.operation.PrimaryMove.MoveOptions;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.v1.FailOverRequest;
import dev.coordinator.v1.FailOverResponse;
import dev.coordinator.v1.Outlook;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "failover",
        description = {
            "Force a failover: take the lease from the primary, even if it doesn't respond.",
            "The primary is asked to stop, and its lease is no longer renewed. The next instance takes over when the",
            "primary has stopped or its lease has ended. Also works for a pool without a primary.",
            "Ctrl-C stops the command, not the failover.",
        },
        footer = {
            "",
            "  coordctl failover orders --comment 'app-1 hangs'",
            "  coordctl failover orders --to app-2 --unsafe-now",
            "",
            "Exit status: 0 if the lease has moved; 1 if the primary stays, if an instance other than --to takes over,"
                    + " if no instance takes over in time, or if its installed service isn't seen to run; 4 if the"
                    + " result can't be read.",
        })
public final class FailoverCommand extends PoolOperation {

    @Mixin
    private final MoveOptions move = new MoveOptions();

    @Option(
            names = "--unsafe-now",
            description =
                    "Don't wait for the lease to end. DANGER: if the old primary is alive, there are two primaries."
                            + " Asks for confirmation.")
    private boolean unsafeNow;

    @Option(names = "--yes", description = "Do not ask for confirmation of --unsafe-now.")
    private boolean yes;

    @Override
    public Integer call() {
        try (ClusterClient cluster = context.clusterClient()) {
            PrimaryMove failover = new PrimaryMove(context, cluster, pool);
            boolean isConfirmed = !unsafeNow || yes || context.confirm(warning(failover.before()), pool);
            return (isConfirmed ? failover.run(move, this::request) : ExitStatus.FAILED).code();
        }
    }

    private List<String> warning(Pool before) {
        List<String> lines = new ArrayList<>();
        if (before.hasPrimary()) {
            String primary = before.getPrimary().getInstanceId();
            lines.add("This takes the lease from " + primary + " at once, although it is valid for another "
                    + DurationText.atMost(before.getLeaseRemainingMs()) + ".");
            lines.add("DANGER: if " + primary + " is alive, there are two primaries until it is notified.");
            lines.add("Continue only if " + primary + " is certainly stopped. Without --unsafe-now the next primary"
                    + " waits until the lease has ended.");
        } else if (before.getGrantsNothingForMs() > 0) {
            lines.add("No lease is granted in " + pool + " for another "
                    + DurationText.atMost(before.getGrantsNothingForMs())
                    + ", because an earlier primary may still rely on a lease that the cluster doesn't know.");
            lines.add("Continue only if no earlier primary of " + pool + " is running.");
        } else {
            lines.add(pool + " has no primary, so --unsafe-now has no effect.");
        }
        return lines;
    }

    private Outlook request(ClusterClient cluster, Pool before) {
        FailOverRequest.Builder request = FailOverRequest.newBuilder()
                .setPool(pool)
                .setTo(move.to())
                .setUnsafeNow(unsafeNow)
                .setEpoch(before.getPrimary().getEpoch())
                .setRequestedBy(requester.requestedBy(context))
                .setComment(requester.comment());
        if (unsafeNow && !yes) {
            request.setLastAction(before.getLastAction());
        }
        FailOverResponse response = cluster.writeOnce(PoolOperationsServiceGrpc.getFailOverMethod(), request.build());
        Outlook outlook = response.getOutlook();
        context.printEvent(() -> response, () -> {
            context.printWrapped(PrimaryMove.text(outlook));
            if (!outlook.getPrimary().isEmpty()) {
                context.printWrapped("Its lease is no longer renewed, and ends in "
                        + DurationText.atMost(outlook.getWithinMs()) + " at the latest.");
            }
        });
        return outlook;
    }
}
