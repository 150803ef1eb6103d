package dev.coordinator.cli.cluster;

import dev.coordinator.cli.cluster.OperationWatcher.Progress;
import dev.coordinator.client.Endpoint;
import dev.coordinator.v1.ClusterOperationsServiceGrpc;
import dev.coordinator.v1.MoveNodeRequest;
import dev.coordinator.v1.MoveNodeResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "move",
        description = {
            "Change the addresses of a node.",
            "",
            "The node keeps its data and its vote. The other nodes use the new address at once, so",
            "the node counts as lost until it listens there. The command waits until the node",
            "responds at the new address. Safe to repeat.",
        },
        footer = {
            "",
            "To move a node to another machine: stop it, run this command, copy its data directory,",
            "change the addresses in its configuration, and start it.",
            "",
            "  coordctl cluster move n2 --api 10.0.0.9:7400 --raft 10.0.0.9:7401 --no-wait",
            "",
            "Exit status: 0 if the node responds at the new address (with --no-wait: if the cluster",
            "accepted the request), 1 if it doesn't respond in time, 5 if the cluster rejected it.",
        })
public final class MoveNodeCommand extends ClusterOperation {

    @Parameters(index = "0", paramLabel = "NODE", description = "Node id.")
    private String node = "";

    @Mixin
    private final NodeAddressOptions addresses = new NodeAddressOptions();

    @Mixin
    private final WaitOptions wait = new WaitOptions();

    @Override
    public Integer call() {
        ClusterAdminClient admin = new ClusterAdminClient(context);
        MoveNodeResponse response = admin.callLeader(
                ClusterOperationsServiceGrpc.getMoveNodeMethod(),
                MoveNodeRequest.newBuilder()
                        .setNodeId(node)
                        .setApiAddress(addresses.api)
                        .setRaftAddress(addresses.raft)
                        .setRequestedBy(requester.requestedBy(context))
                        .setComment(requester.comment())
                        .build());
        context.printResult(
                response,
                "The address of " + node + " is now " + addresses.api + " for clients and " + addresses.raft
                        + " for nodes.");
        return wait.shouldWait()
                ? new OperationWatcher(context, admin)
                        .await(wait.timeout(), _ -> moved(admin))
                        .code()
                : 0;
    }

    /** Asks at the new address itself, because the node may still respond at its old one or under another name. */
    private Progress moved(ClusterAdminClient admin) {
        return admin.respondsAt(node, Endpoint.parse(addresses.api))
                ? Progress.done(node + " responds at " + addresses.api + ".")
                : Progress.pending(node + " does not respond at " + addresses.api + " yet");
    }
}
