package dev.coordinator.cli.cluster;

import dev.coordinator.v1.ClusterUpgradeServiceGrpc;
import dev.coordinator.v1.FinalizeUpgradeRequest;
import dev.coordinator.v1.FinalizeUpgradeResponse;
import picocli.CommandLine.Command;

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
public final class FinalizeUpgradeCommand extends ClusterOperation {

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
