package dev.coordinator.cli.cluster;

import dev.coordinator.client.Endpoint;
import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.OldNode;
import dev.coordinator.v1.ClusterUpgradeServiceGrpc;
import dev.coordinator.v1.HoldUpgradeRequest;
import dev.coordinator.v1.HoldUpgradeResponse;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "hold-upgrade",
        description = {
            "Keep the cluster from finalizing its upgrade, so that you can still roll back.",
            "",
            "Without a hold, the leader finalizes an upgrade when every node has run the new release for a week. The"
                    + " hold lasts until you undo it or run finalize-upgrade. At least one node must be upgraded. Safe to"
                    + " repeat.",
        },
        footer = {
            "",
            "  coordctl cluster hold-upgrade --comment \"until the audit\"",
            "  coordctl cluster hold-upgrade --undo",
        })
public final class HoldUpgradeCommand extends ClusterOperation {

    @Option(names = "--undo", description = "End the hold. If the week has passed, the upgrade is finalized at once.")
    private boolean undo;

    @Override
    public Integer call() {
        ClusterAdminClient admin = new ClusterAdminClient(context);
        ClusterStatus status = admin.initialStatus();
        if (!undo && status.responses().stream().allMatch(OldNode::hasOnlyOldestRules)) {
            context.printError(
                    "There is no upgrade to hold, because no node that responds supports newer rules. If the next release has"
                            + " some, run this command again after you have upgraded the first node. The week begins only with the last one.");
            return ExitStatus.PRECONDITION.code();
        }
        HoldUpgradeRequest request = HoldUpgradeRequest.newBuilder()
                .setUndo(undo)
                .setRequestedBy(requester.requestedBy(context))
                .setComment(requester.comment())
                .build();
        List<Endpoint> upgraded = upgradedNodes(status);
        HoldUpgradeResponse response = upgraded.isEmpty()
                ? admin.callLeader(status, ClusterUpgradeServiceGrpc.getHoldUpgradeMethod(), request)
                : callEach(admin, upgraded, request);
        context.printResult(
                response,
                undo
                        ? "The upgrade is not held. 'coordctl status' shows when it will be finalized."
                        : "The upgrade is held: rules version " + response.getRulesVersion()
                                + " stays active until you run finalize-upgrade, or hold-upgrade --undo.");
        return ExitStatus.OK.code();
    }

    /** The leader may still run the older release. */
    private static List<Endpoint> upgradedNodes(ClusterStatus status) {
        return status.responses().stream()
                .filter(own -> own.hasUpgrade() && !own.getLeaderId().isEmpty())
                .flatMap(own -> status.endpointOf(own.getNodeId()).stream())
                .toList();
    }

    /** One node would be enough, unless it loses its disk before the others have copied the decision. */
    private static HoldUpgradeResponse callEach(
            ClusterAdminClient admin, List<Endpoint> nodes, HoldUpgradeRequest request) {
        HoldUpgradeResponse last = HoldUpgradeResponse.getDefaultInstance();
        for (Endpoint node : nodes) {
            last = admin.callNode(node, ClusterUpgradeServiceGrpc.getHoldUpgradeMethod(), request);
        }
        return last;
    }
}
