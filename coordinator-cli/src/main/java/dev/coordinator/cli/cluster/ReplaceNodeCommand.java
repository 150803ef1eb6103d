package dev.coordinator.cli.cluster;

import dev.coordinator.cli.cluster.OperationWatcher.Progress;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.v1.Node;
import dev.coordinator.v1.NodeStanding;
import java.time.Duration;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "replace",
        description = {
            "Replace a node: add the new node, then remove the old one.",
            "",
            "The new node is a voter before the old one is removed. If a node lost its data, give its",
            "id twice: the old voter is removed first and the node rejoins as a new one.",
            "Safe to repeat: it continues where it was interrupted. If it is interrupted during the",
            "first step, the second one is not started. With --no-wait each run starts one step.",
        },
        footer = {
            "",
            "  coordctl cluster replace n2 n4 --api 10.0.0.4:7400 --raft 10.0.0.4:7401",
            "  coordctl cluster replace n2 n2 --api 10.0.0.2:7400 --raft 10.0.0.2:7401",
            "",
            "Exit status: as for 'cluster add' and 'cluster remove'. 3 if there is no node OLD; then",
            "nothing was changed. A missing OLD is no error if NEW is a voter already, or if both",
            "have the same id.",
        })
public final class ReplaceNodeCommand extends ClusterOperation {

    private static final String FIRST_STEP_CONTINUES =
            "continues in the background, but only to the end of the first step. Run the command again for the second.";

    @Parameters(index = "0", paramLabel = "OLD", description = "Id of the node to remove.")
    private String old = "";

    @Parameters(index = "1", paramLabel = "NEW", description = "Id of the node to add; it must be running.")
    private String replacement = "";

    @Mixin
    private final NodeAddressOptions addresses = new NodeAddressOptions();

    @Mixin
    private final WaitOptions wait = new WaitOptions();

    @Override
    public Integer call() {
        long endNanos = context.time().nanoTime() + wait.timeout().toNanos();
        return (old.equals(replacement) ? replaceSameId(endNanos) : replaceWithNewId(endNanos)).code();
    }

    private ExitStatus replaceWithNewId(long endNanos) {
        if (!canReplace()) {
            context.printError("There is no node '" + old + "' to replace. To list the nodes: coordctl status");
            return ExitStatus.NOT_FOUND;
        }
        Step joined = join(endNanos, FIRST_STEP_CONTINUES);
        Step end = joined.isDone() ? leave(endNanos, OperationWatcher.CONTINUES) : joined;
        if (end.isDone()) {
            printCleanupHint();
        }
        return end.status();
    }

    /**
     * Also true if an earlier run removed the old node already, which it does only after the new one has become a
     * voter.
     */
    private boolean canReplace() {
        ClusterStatus clusterStatus = new ClusterAdminClient(context).initialStatus();
        return clusterStatus.listed(old).isPresent()
                || clusterStatus
                        .listed(replacement)
                        .filter(node -> node.getStanding() == NodeStanding.NODE_STANDING_MEMBER)
                        .isPresent();
    }

    private ExitStatus replaceSameId(long endNanos) {
        Step left = wasReadded() ? Step.DONE : leave(endNanos, FIRST_STEP_CONTINUES);
        return left.isDone() ? join(endNanos, OperationWatcher.CONTINUES).status() : left.status();
    }

    /** Whether an earlier run has removed the old voter and added the new one already. */
    private boolean wasReadded() {
        ClusterStatus clusterStatus = new ClusterAdminClient(context).initialStatus();
        Node node = clusterStatus.listed(replacement).orElse(Node.getDefaultInstance());
        if (!node.getApiAddress().equals(addresses.api)
                || !node.getRaftAddress().equals(addresses.raft)) {
            return false;
        }
        boolean hasData = clusterStatus
                .statusOf(replacement)
                .filter(status -> !status.getWaitingToBeAdded())
                .isPresent();
        return node.getStanding() == NodeStanding.NODE_STANDING_JOINING
                || (node.getStanding() == NodeStanding.NODE_STANDING_MEMBER && hasData);
    }

    /** Result of one of the two steps. */
    private record Step(boolean isDone, ExitStatus status) {
        static final Step DONE = new Step(true, ExitStatus.OK);
    }

    private Step join(long endNanos, String unfinished) {
        ClusterAdminClient admin = new ClusterAdminClient(context);
        addNode(admin, replacement, addresses);
        return awaitStep(admin, unfinished, endNanos, clusterStatus -> joining(clusterStatus, replacement));
    }

    private Step leave(long endNanos, String unfinished) {
        ClusterAdminClient admin = new ClusterAdminClient(context);
        if (admin.initialStatus().listed(old).isEmpty()) {
            context.printNotice("Node '" + old + "' is no longer in the cluster.");
            return Step.DONE;
        }
        removeNode(admin, old);
        return awaitStep(admin, unfinished, endNanos, clusterStatus -> leaving(clusterStatus, old));
    }

    /**
     * The second step can't start before the first is done, so with --no-wait the operator must run the command again.
     */
    private Step awaitStep(
            ClusterAdminClient admin, String unfinished, long endNanos, Function<ClusterStatus, Progress> progressOf) {
        if (!wait.shouldWait()) {
            boolean done = progressOf.apply(admin.currentStatus()).isDone();
            if (!done) {
                context.printNotice(
                        "Started. Run this command again when 'coordctl cluster status' shows the step as done.");
            }
            return new Step(done, ExitStatus.OK);
        }
        OperationWatcher watcher = new OperationWatcher(context, admin, unfinished);
        ExitStatus end = watcher.await(
                Duration.ofNanos(Math.max(0, endNanos - context.time().nanoTime())), progressOf);
        return new Step(watcher.isDone(), end);
    }
}
