package dev.coordinator.cli.cluster;

import com.google.protobuf.Struct;
import dev.coordinator.cli.cluster.ClusterStatus.RemainingVoters;
import dev.coordinator.cli.cluster.OperationWatcher.Progress;
import dev.coordinator.client.Endpoint;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.text.Formats;
import dev.coordinator.command.text.JsonObjectBuilder;
import dev.coordinator.v1.ClusterOperationsServiceGrpc;
import dev.coordinator.v1.DrainNodeRequest;
import dev.coordinator.v1.StatusResponse;
import dev.coordinator.v1.UndrainNodeRequest;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "drain",
        description = {
            "Prepare a node for a stop, and wait until it can be stopped safely.",
            "",
            "The node leads only if no other can be elected, and moves its sessions to",
            "other nodes. It still votes. A restart or --undo ends the drain. Safe to repeat.",
        },
        footer = {
            "",
            "  coordctl cluster drain n3 && ssh n3 systemctl restart coordinator-server",
            "  coordctl cluster drain n3 --undo",
            "",
            "Exit status: 0 if the node can be stopped (with --no-wait: if the drain has started),",
            "1 if it can't be stopped yet, 3 if there is no such node, 5 if the other nodes would",
            "have no quorum without it.",
        })
public final class DrainNodeCommand extends ClusterOperation {

    @Parameters(index = "0", paramLabel = "NODE", description = "Node id.")
    private String node = "";

    @Option(names = "--undo", description = "End the drain.")
    private boolean undo;

    @Mixin
    private final WaitOptions wait = new WaitOptions();

    @Override
    public Integer call() {
        ClusterAdminClient admin = new ClusterAdminClient(context);
        ClusterStatus clusterStatus = admin.initialStatus();
        Optional<Endpoint> known = clusterStatus.endpointOf(node);
        if (known.isEmpty()) {
            context.printError("There is no node '" + node + "'. To list the nodes: coordctl status");
            return ExitStatus.NOT_FOUND.code();
        }
        Endpoint endpoint = known.get();
        if (undo) {
            admin.callNode(endpoint, ClusterOperationsServiceGrpc.getUndrainNodeMethod(), undrain());
            context.printResult(outcome(clusterStatus, false, false), node + " is no longer drained.");
            return 0;
        }
        if (!clusterStatus.votersWithout(node).isQuorum()) {
            context.printError("Do not stop " + node + ": without it, "
                    + clusterStatus.votersWithout(node).summary() + ".");
            return ExitStatus.PRECONDITION.code();
        }
        admin.callNode(endpoint, ClusterOperationsServiceGrpc.getDrainNodeMethod(), drain());
        OperationWatcher watcher = new OperationWatcher(context, admin);
        ExitStatus end = wait.shouldWait() ? watcher.await(wait.timeout(), this::drained) : ExitStatus.OK;
        context.printIfJson(outcome(watcher.lastStatus().orElse(clusterStatus), true, watcher.isDone()));
        return end.code();
    }

    private Struct outcome(ClusterStatus clusterStatus, boolean draining, boolean mayBeStopped) {
        long sessions =
                clusterStatus.statusOf(node).map(StatusResponse::getSessions).orElse(0L);
        return new JsonObjectBuilder()
                .with("nodeId", node)
                .with("draining", draining)
                .with("mayBeStopped", mayBeStopped)
                .with("leaderId", clusterStatus.leaderId())
                .with("sessions", sessions)
                .build();
    }

    private DrainNodeRequest drain() {
        return DrainNodeRequest.newBuilder()
                .setNodeId(node)
                .setRequestedBy(requester.requestedBy(context))
                .setComment(requester.comment())
                .build();
    }

    private UndrainNodeRequest undrain() {
        return UndrainNodeRequest.newBuilder()
                .setNodeId(node)
                .setRequestedBy(requester.requestedBy(context))
                .setComment(requester.comment())
                .build();
    }

    private Progress drained(ClusterStatus clusterStatus) {
        Optional<StatusResponse> status = clusterStatus.statusOf(node);
        if (status.isEmpty() || !status.get().getDraining()) {
            return Progress.pending(node + " does not respond, or was restarted");
        }
        if (clusterStatus.leaderId().isEmpty() || clusterStatus.leaderId().equals(node)) {
            return Progress.pending(node + " is transferring leadership");
        }
        RemainingVoters others = clusterStatus.votersWithout(node);
        if (!others.isQuorum()) {
            return Progress.pending("Do not stop " + node + " yet: without it, " + others.summary());
        }
        long sessions = status.get().getSessions();
        if (sessions > 0) {
            return Progress.pending(node + " is moving " + Formats.count(sessions, "session") + " to other nodes");
        }
        return Progress.done(node + " can be stopped now. " + clusterStatus.leaderId() + " is the leader; without "
                + node + ", " + others.summary() + ".");
    }
}
