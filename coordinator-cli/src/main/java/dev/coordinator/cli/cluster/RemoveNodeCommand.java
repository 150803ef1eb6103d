package dev.coordinator.cli.cluster;

import static dev.coordinator.cli.cluster.ClusterOperation.leaving;

import dev.coordinator.command.ExitStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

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
public final class RemoveNodeCommand extends ClusterOperation {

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
