package dev.coordinator.cli.cluster;

import dev.coordinator.cli.cluster.OperationWatcher.Progress;
import dev.coordinator.command.CliCommand;
import dev.coordinator.command.RequesterOptions;
import dev.coordinator.command.text.Formats;
import dev.coordinator.v1.AddNodeRequest;
import dev.coordinator.v1.ClusterOperationsServiceGrpc;
import dev.coordinator.v1.Node;
import dev.coordinator.v1.NodeStanding;
import dev.coordinator.v1.RemoveNodeRequest;
import dev.coordinator.v1.StatusResponse;
import java.util.Optional;
import picocli.CommandLine.Mixin;

/** Command that changes the nodes of the cluster on behalf of an operator. */
public abstract class ClusterOperation extends CliCommand {

    @Mixin
    final RequesterOptions requester = new RequesterOptions();

    final void addNode(ClusterAdminClient admin, String node, NodeAddressOptions addresses) {
        context.printIfJson(admin.callLeader(
                ClusterOperationsServiceGrpc.getAddNodeMethod(),
                AddNodeRequest.newBuilder()
                        .setNodeId(node)
                        .setApiAddress(addresses.api)
                        .setRaftAddress(addresses.raft)
                        .setRequestedBy(requester.requestedBy(context))
                        .setComment(requester.comment())
                        .build()));
    }

    final void removeNode(ClusterAdminClient admin, String node) {
        context.printIfJson(admin.callLeader(
                ClusterOperationsServiceGrpc.getRemoveNodeMethod(),
                RemoveNodeRequest.newBuilder()
                        .setNodeId(node)
                        .setRequestedBy(requester.requestedBy(context))
                        .setComment(requester.comment())
                        .build()));
    }

    /** Tells the operator what to do after a node was removed permanently. */
    final void printCleanupHint() {
        context.printNotice("Now stop the removed node's process and delete its data.");
    }

    static Progress joining(ClusterStatus clusterStatus, String node) {
        Optional<Node> listed = clusterStatus.listed(node);
        if (listed.isEmpty()) {
            return Progress.pending("");
        }
        if (listed.get().getStanding() == NodeStanding.NODE_STANDING_MEMBER) {
            return Progress.done(node + " is a voter; the cluster has " + voters(clusterStatus) + ".");
        }
        if (!listed.get().getTrouble().isEmpty()) {
            return Progress.pending(node + " is joining; the leader retries after: "
                    + listed.get().getTrouble());
        }
        long wanted = clusterStatus
                .leaderStatus()
                .map(StatusResponse::getLastLogIndex)
                .orElse(0L);
        if (wanted == 0) {
            return Progress.pending(node + " is joining; the cluster has no leader right now");
        }
        long stored = listed.get().getLastLogIndex();
        return Progress.pending(node + " is joining: "
                + (stored == 0 ? "it is receiving a snapshot" : "it has log entry " + stored + " of " + wanted));
    }

    static Progress leaving(ClusterStatus clusterStatus, String node) {
        Optional<Node> listed = clusterStatus.listed(node);
        if (listed.isEmpty()) {
            return clusterStatus.leaderEndpoint().isPresent()
                    ? Progress.done(node + " has left; the cluster has " + voters(clusterStatus) + ".")
                    : Progress.pending("");
        }
        String problem = listed.get().getTrouble();
        return Progress.pending(node + " is leaving" + (problem.isEmpty() ? "" : ": " + problem));
    }

    private static String voters(ClusterStatus clusterStatus) {
        return Formats.count(
                clusterStatus.listed().stream()
                        .filter(each -> each.getStanding() != NodeStanding.NODE_STANDING_JOINING)
                        .count(),
                "voter");
    }
}
