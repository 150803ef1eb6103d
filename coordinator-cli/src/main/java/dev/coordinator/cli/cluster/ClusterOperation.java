package dev.coordinator.cli.cluster;

import dev.coordinator.cli.cluster.OperationWatcher.Progress;
import dev.coordinator.cli.cluster.OperationWatcher.WaitOptions;
import dev.coordinator.cli.command.CliCommand;
import dev.coordinator.cli.command.CommonOptions.RequesterOptions;
import dev.coordinator.cli.command.ExitStatus;
import dev.coordinator.cli.text.Formats;
import dev.coordinator.client.Endpoint;
import dev.coordinator.v1.AddNodeRequest;
import dev.coordinator.v1.ClusterOperationsServiceGrpc;
import dev.coordinator.v1.ClusterUpgradeServiceGrpc;
import dev.coordinator.v1.FinalizeUpgradeRequest;
import dev.coordinator.v1.FinalizeUpgradeResponse;
import dev.coordinator.v1.MoveNodeRequest;
import dev.coordinator.v1.MoveNodeResponse;
import dev.coordinator.v1.Node;
import dev.coordinator.v1.NodeStanding;
import dev.coordinator.v1.RemoveNodeRequest;
import dev.coordinator.v1.StatusResponse;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Command that changes the nodes of the cluster on behalf of an operator. The short ones are in this file. */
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

    /** Options for the addresses of a node. */
    static final class NodeAddressOptions {

        @Option(names = "--api", required = true, paramLabel = "HOST:PORT", description = "Node address for clients.")
        String api = "";

        @Option(
                names = "--raft",
                required = true,
                paramLabel = "HOST:PORT",
                description = "Raft address of the node; not an IPv6 address.")
        String raft = "";
    }

    @Command(
            name = "add",
            description = {
                "Add a node to the cluster. It receives the log first and then becomes a voter.",
                "",
                "First run 'coordinator-server join --config FILE' on the new node and start it.",
                "Safe to repeat.",
            },
            footer = {
                "",
                "  coordctl cluster add n4 --api 10.0.0.4:7400 --raft 10.0.0.4:7401",
                "",
                "Exit status: 0 if the node is a voter (with --no-wait: if the cluster accepted the",
                "request), 5 if the cluster rejected it, for example because another node is joining",
                "or leaving, or because too few voters are reachable.",
            })
    public static final class AddNodeCommand extends ClusterOperation {

        @Parameters(index = "0", paramLabel = "NODE", description = "Node id, as in the node's configuration.")
        private String node = "";

        @Mixin
        private final NodeAddressOptions addresses = new NodeAddressOptions();

        @Mixin
        private final WaitOptions wait = new WaitOptions();

        @Override
        public Integer call() {
            ClusterAdminClient admin = new ClusterAdminClient(context);
            addNode(admin, node, addresses);
            return wait.shouldWait()
                    ? new OperationWatcher(context, admin)
                            .await(wait.timeout(), clusterStatus -> joining(clusterStatus, node))
                            .code()
                    : 0;
        }
    }

    @Command(
            name = "remove",
            description = {
                "Remove a node from the cluster, or cancel its joining.",
                "",
                "A leader transfers leadership first. Afterwards stop the node's process and delete its",
                "data: the node can't rejoin with the old data.",
            },
            footer = {
                "",
                "  coordctl cluster remove n2",
                "",
                "Exit status: 0 if the node has left (with --no-wait: if the cluster accepted the",
                "request), 3 if there is no such node, 5 if the cluster rejected it, for example because",
                "too few reachable voters would remain.",
            })
    public static final class RemoveNodeCommand extends ClusterOperation {

        @Parameters(index = "0", paramLabel = "NODE", description = "Node id.")
        private String node = "";

        @Mixin
        private final WaitOptions wait = new WaitOptions();

        @Override
        public Integer call() {
            ClusterAdminClient admin = new ClusterAdminClient(context);
            removeNode(admin, node);
            if (!wait.shouldWait()) {
                return 0;
            }
            OperationWatcher watcher = new OperationWatcher(context, admin);
            ExitStatus status = watcher.await(wait.timeout(), clusterStatus -> leaving(clusterStatus, node));
            if (watcher.isDone()) {
                printCleanupHint();
            }
            return status.code();
        }
    }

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
    public static final class MoveNodeCommand extends ClusterOperation {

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
                            .await(wait.timeout(), clusterStatus -> moved(admin))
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

    @Command(
            name = "finalize-upgrade",
            description = {
                "Finish an upgrade: activate the newest rules version. This can't be undone.",
                "",
                "Run it when every node runs the new release and you won't go back: nodes of older releases can't run in"
                        + " the cluster afterwards. The cluster rejects it while a node doesn't support the new rules."
                        + " Safe to repeat.",
            },
            footer = {
                "",
                "  coordctl cluster finalize-upgrade",
                "  coordctl cluster finalize-upgrade --comment \"release 2\"",
            })
    public static final class FinalizeUpgradeCommand extends ClusterOperation {

        @Override
        public Integer call() {
            FinalizeUpgradeResponse response = new ClusterAdminClient(context)
                    .callLeader(
                            ClusterUpgradeServiceGrpc.getFinalizeUpgradeMethod(),
                            FinalizeUpgradeRequest.newBuilder()
                                    .setRequestedBy(requester.requestedBy(context))
                                    .setComment(requester.comment())
                                    .build());
            int version = response.getRulesVersion();
            context.printResult(
                    response,
                    response.getPreviousRulesVersion() == version
                            ? "Nothing to do: rules version " + version + " is active already."
                            : "Rules version " + version
                                    + " is active. Nodes of older releases can no longer run in this cluster.");
            return 0;
        }
    }
}
