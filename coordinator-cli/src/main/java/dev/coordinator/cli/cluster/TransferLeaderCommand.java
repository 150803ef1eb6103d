package dev.coordinator.cli.cluster;

import com.google.protobuf.Struct;
import dev.coordinator.cli.cluster.OperationWatcher.Progress;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.text.JsonObjectBuilder;
import dev.coordinator.v1.ClusterOperationsServiceGrpc;
import dev.coordinator.v1.TransferLeadershipRequest;
import dev.coordinator.v1.TransferLeadershipResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "transfer-leader",
        description = {
            "Transfer the cluster's leadership to another node. Leases and primaries are not affected.",
        },
        footer = {
            "",
            "  coordctl cluster transfer-leader",
            "  coordctl cluster transfer-leader --to n3",
            "",
            "Exit status: 0 if another node is the leader (with --no-wait: if the transfer has",
            "started), 1 if the old leader remains, 3 if there is no such node, 5 if the cluster",
            "rejected the request.",
        })
public final class TransferLeaderCommand extends ClusterOperation {

    @Option(
            names = "--to",
            paramLabel = "NODE",
            description = "The new leader. Default: the most up-to-date node that isn't being drained.")
    private String to = "";

    @Mixin
    private final WaitOptions wait = new WaitOptions();

    @Override
    public Integer call() {
        ClusterAdminClient admin = new ClusterAdminClient(context);
        ClusterStatus clusterStatus = admin.initialStatus();
        String before = clusterStatus.leaderId();
        if (!to.isEmpty() && to.equals(before) && !mayMoveByItself(clusterStatus)) {
            context.printResult(result(clusterStatus, before, false), to + " is the leader already.");
            return 0;
        }
        if (clusterStatus.nodes().stream().anyMatch(node -> node.nodeId().equals(to) && node.isDraining())) {
            context.printError(to + " is being drained and would give leadership away at once. End the drain first:"
                    + " coordctl cluster drain " + to + " --undo");
            return ExitStatus.PRECONDITION.code();
        }
        TransferLeadershipResponse begun = admin.callLeader(
                clusterStatus,
                ClusterOperationsServiceGrpc.getTransferLeadershipMethod(),
                TransferLeadershipRequest.newBuilder()
                        .setTo(to)
                        .setRequestedBy(requester.requestedBy(context))
                        .setComment(requester.comment())
                        .build());
        // The leader may have changed before the request reached it.
        String former = begun.getFormerLeaderId();
        if (!wait.shouldWait()) {
            context.printIfJson(result(clusterStatus, former, false));
            return 0;
        }
        OperationWatcher watcher = new OperationWatcher(context, admin);
        ExitStatus end = watcher.await(
                wait.transferTimeout(),
                later -> moved(later, former),
                "Leadership was not transferred" + (to.isEmpty() ? "" : " to " + to)
                        + ". Check 'coordctl cluster status', then try again.");
        context.printIfJson(
                result(watcher.lastStatus().orElse(clusterStatus), former, watcher.isDone() && !former.equals(to)));
        return end.code();
    }

    /** Such a leader must learn that the operator has chosen it. */
    private static boolean mayMoveByItself(ClusterStatus clusterStatus) {
        return clusterStatus.listed().stream()
                .anyMatch(node -> node.getWitness() || !node.getSite().isEmpty());
    }

    private static Struct result(ClusterStatus clusterStatus, String before, boolean moved) {
        return new JsonObjectBuilder()
                .with("moved", moved)
                .with("leaderId", clusterStatus.leaderId())
                .with("formerLeaderId", before)
                .with("term", clusterStatus.term())
                .build();
    }

    private Progress moved(ClusterStatus clusterStatus, String former) {
        String leader = clusterStatus.leaderId();
        boolean isAnother = !leader.isEmpty() && !former.isEmpty() && !leader.equals(former);
        boolean isDone = to.isEmpty() ? isAnother : leader.equals(to);
        if (!isDone) {
            return Progress.pending(isAnother ? leader + " is the leader, not " + to : "");
        }
        return Progress.done(leader + " is the leader in term "
                + clusterStatus.term()
                + (isAnother ? "; it was " + former + " before." : "."));
    }
}
