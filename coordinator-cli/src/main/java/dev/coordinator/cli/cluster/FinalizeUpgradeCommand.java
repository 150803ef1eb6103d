package dev.coordinator.cli.cluster;

import dev.coordinator.command.ExitStatus;
import dev.coordinator.command.text.SanitizedText;
import dev.coordinator.v1.ClusterUpgradeServiceGrpc;
import dev.coordinator.v1.FinalizeUpgradeRequest;
import dev.coordinator.v1.FinalizeUpgradeResponse;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

@Command(
        name = "finalize-upgrade",
        description = {
            "Finish an upgrade: activate the newest rules version. This can't be undone.",
            "",
            "The leader does this when every node has run the new release for a week. Run it to finish sooner, or"
                    + " despite a hold, if you won't go back: nodes of older releases can't run in"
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
        ClusterAdminClient admin = new ClusterAdminClient(context);
        ClusterStatus status = admin.initialStatus();
        FinalizeUpgradeResponse response = admin.callLeader(
                status,
                ClusterUpgradeServiceGrpc.getFinalizeUpgradeMethod(),
                FinalizeUpgradeRequest.newBuilder()
                        .setRequestedBy(requester.requestedBy(context))
                        .setComment(requester.comment())
                        .build());
        int version = response.getRulesVersion();
        // The leader activates the newest version that it knows itself.
        String ahead = names(
                status,
                node -> node.status()
                        .filter(own -> own.getNewestRulesVersion() > version)
                        .isPresent());
        String unfinished = "The upgrade is not finished: the leader supports no later rules version than " + version
                + ", unlike " + ahead + ". Upgrade all nodes, and run this command again.";
        if (response.getPreviousRulesVersion() != version) {
            context.printResult(
                    response,
                    "Rules version " + version
                            + " is active. Nodes of older releases can no longer run in this cluster."
                            + (ahead.isEmpty() ? "" : " " + unfinished));
            warnOfBudget(status);
            return ExitStatus.OK.code();
        }
        if (!ahead.isEmpty()) {
            context.printIfJson(response);
            context.printError(unfinished);
            return ExitStatus.FAILED.code();
        }
        String silent = names(status, node -> node.status().isEmpty());
        context.printResult(
                response,
                silent.isEmpty()
                        ? "Nothing to do: rules version " + version + " is active already."
                        : "Rules version " + version + " is active already. The release of " + silent
                                + " is unknown, because there was no response.");
        return ExitStatus.OK.code();
    }

    /** The new rules can give the state a budget that it has already used up. */
    private void warnOfBudget(ClusterStatus status) {
        status.responses().stream()
                .flatMap(own -> own.getFindingsList().stream())
                .filter(finding -> finding.getCheck().equals("state-budget"))
                .filter(finding -> !finding.getNodeId().isEmpty())
                .forEach(finding -> context.printNotice(SanitizedText.of("Warning about " + finding.getNodeId() + ": "
                        + finding.getText() + ". Remedy: " + finding.getRemedy() + ".")));
    }

    private static String names(ClusterStatus status, Predicate<NodeView> condition) {
        return status.nodes().stream()
                .filter(node -> node.listed().isPresent())
                .filter(condition)
                .map(NodeView::name)
                .collect(Collectors.joining(", "));
    }
}
