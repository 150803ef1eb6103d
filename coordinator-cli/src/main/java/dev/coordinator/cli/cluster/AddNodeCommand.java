package dev.coordinator.cli.cluster;

import static dev.coordinator.cli.cluster.ClusterOperation.joining;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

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
public final class AddNodeCommand extends ClusterOperation {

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
