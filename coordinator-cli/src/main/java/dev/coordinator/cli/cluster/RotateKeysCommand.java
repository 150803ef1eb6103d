package dev.coordinator.cli.cluster;

import dev.coordinator.command.ExitStatus;
import dev.coordinator.v1.ClusterOperationsServiceGrpc;
import dev.coordinator.v1.RotateSigningKeysRequest;
import dev.coordinator.v1.RotateSigningKeysResponse;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "rotate-keys",
        description = {
            "Rotate the keys that sign fencing tokens: every node creates a new one.",
            "",
            "New keys are published 15 minutes before they are used, and old ones remain valid for 4 hours, so no valid"
                    + " token is rejected. Repeating it within 15 minutes changes nothing.",
        },
        footer = {
            "",
            "  coordctl cluster rotate-keys",
            "  coordctl cluster rotate-keys --revoke --comment \"disk of n2 stolen\"",
        })
public final class RotateKeysCommand extends ClusterOperation {

    @Option(names = "--revoke", description = "Revoke the current keys at once, because they may have been stolen.")
    private boolean revoke;

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean yes;

    @Override
    public Integer call() {
        if (revoke && !yes && !context.confirm(warning(), "revoke")) {
            return ExitStatus.FAILED.code();
        }
        RotateSigningKeysResponse response = new ClusterAdminClient(context)
                .callLeader(
                        ClusterOperationsServiceGrpc.getRotateSigningKeysMethod(),
                        RotateSigningKeysRequest.newBuilder()
                                .setRevoke(revoke)
                                .setRequestedBy(requester.requestedBy(context))
                                .setComment(requester.comment())
                                .build());
        context.printResult(
                response,
                revoke
                        ? "The old keys are revoked, and every node creates a new one. Make sure that resources"
                                + " with a copy of the keys load them again."
                        : "Every node creates a new key and uses it in 15 minutes. The old keys remain valid for"
                                + " 4 hours. To list the keys: coordctl cluster keys");
        return 0;
    }

    private static List<String> warning() {
        return List.of(
                "This revokes all keys that sign fencing tokens. Resources that have loaded the new keys reject older"
                        + " tokens, so primaries can't write there until their next check-in. If a node is"
                        + " compromised, remove it first: otherwise it publishes a new key.");
    }
}
