package dev.coordinator.cli.setup;

import com.google.protobuf.ByteString;
import com.google.protobuf.Struct;
import com.google.protobuf.util.Values;
import dev.coordinator.cli.command.CommandContext;
import dev.coordinator.cli.command.ExitStatus;
import dev.coordinator.cli.connection.CallResult;
import dev.coordinator.cli.connection.ClusterClient;
import dev.coordinator.cli.connection.FailedAttempt;
import dev.coordinator.cli.setup.Inventory.InventoryNode;
import dev.coordinator.cli.text.JsonObjectBuilder;
import dev.coordinator.cli.text.SanitizedText;
import dev.coordinator.cli.text.Style;
import dev.coordinator.client.Endpoint;
import dev.coordinator.client.internal.ErrorDetails;
import dev.coordinator.client.tls.ClientTls;
import dev.coordinator.client.token.ClientToken;
import dev.coordinator.v1.PushRevisionRequest;
import dev.coordinator.v1.PushRevisionResponse;
import dev.coordinator.v1.SetupServiceGrpc;
import io.grpc.ChannelCredentials;
import io.grpc.Status;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Delivery of the folder's revision to running nodes. All nodes check it first, so that a refusal changes none of them.
 * Then they install it in the order of their names, so that of two operators at the same time, one loses at the first.
 */
final class RevisionPush {

    private final CommandContext context;
    private final SetupFolder folder;
    private final Inventory inventory;
    private final ByteString signed;
    private final ChannelCredentials credentials;
    private final List<String> tokens;

    /** What a node has responded. */
    enum PushVerdict {
        CONFIRMED,
        /** It would accept the revision, but was not asked to install it. */
        UNCHANGED,
        /** It doesn't respond. */
        MISSING,
        /** It takes no revisions. */
        UNABLE,
        /** No node should get this revision. */
        REFUSED
    }

    /**
     * The result for one node.
     *
     * @param token that the node has accepted
     * @param error empty if it has accepted the revision
     */
    record NodeResult(
            InventoryNode node, PushVerdict verdict, PushRevisionResponse response, String token, String error) {

        private NodeResult as(PushVerdict other) {
            return new NodeResult(node, other, response, token, error);
        }

        private String text() {
            String changes = String.join(", ", response.getChangesList());
            return switch (verdict) {
                case CONFIRMED -> "confirmed: " + (changes.isEmpty() ? "no caller or certificate changes" : changes);
                case UNCHANGED -> "not changed";
                case MISSING, UNABLE -> "NOT confirmed: " + error;
                case REFUSED -> "refused: " + error;
            };
        }

        /** Omits the token. */
        @Override
        public String toString() {
            return node.name() + " " + verdict;
        }
    }

    /** The results of all nodes. */
    record PushReport(int revision, List<NodeResult> results) {

        boolean isComplete() {
            return results.stream().allMatch(result -> result.verdict() == PushVerdict.CONFIRMED);
        }

        boolean hasReachedAny() {
            return !names(PushVerdict.CONFIRMED).isEmpty();
        }

        ExitStatus status() {
            if (!names(PushVerdict.REFUSED).isEmpty()
                    || !names(PushVerdict.UNABLE).isEmpty()) {
                return ExitStatus.PRECONDITION;
            }
            return isComplete() ? ExitStatus.OK : ExitStatus.UNAVAILABLE;
        }

        private String names(PushVerdict verdict) {
            return results.stream()
                    .filter(result -> result.verdict() == verdict)
                    .map(result -> result.node().name())
                    .collect(Collectors.joining(", "));
        }

        void print(CommandContext context) {
            context.print(List.of("", "Revision " + revision + ":"));
            results.forEach(result -> context.print(context.layout()
                    .hanging("  " + result.node().name() + "  ", SanitizedText.of(result.text()), Style.PLAIN)));
        }

        /** Empty if all nodes have confirmed. */
        Optional<String> error(String command) {
            if (isComplete()) {
                return Optional.empty();
            }
            if (!names(PushVerdict.REFUSED).isEmpty()) {
                return Optional.of(names(PushVerdict.REFUSED) + " refused revision " + revision + ". "
                        + (hasReachedAny()
                                ? "Only " + names(PushVerdict.CONFIRMED) + " installed it."
                                : "No node was changed.")
                        + adviceIfOthersAccept(command));
            }
            if (!hasReachedAny()) {
                return Optional.of((names(PushVerdict.UNCHANGED).isEmpty()
                                ? "No node has confirmed revision " + revision + "."
                                : "No node was changed, because this step of replacing the CA needs all of them."
                                        + " If a change can't wait for that, install the node files on the running nodes.")
                        + " To try again: " + command);
            }
            String missing = names(PushVerdict.MISSING);
            return Optional.of("Not all nodes have confirmed revision " + revision + "."
                    + (missing.isEmpty() ? "" : " The other nodes pass it on to " + missing + " as soon as they can.")
                    + " To check: " + command);
        }

        /** Only the operator knows which of two copies of the folder is right. */
        private String adviceIfOthersAccept(String command) {
            String accepting = names(PushVerdict.UNCHANGED);
            return accepting.isEmpty() && !hasReachedAny()
                    ? ""
                    : (accepting.isEmpty() ? "" : " " + accepting + " would accept it.")
                            + " If this copy of the folder is the right one, and another copy has changed "
                            + names(PushVerdict.REFUSED)
                            + ", keep this copy. Run there: sudo coordinator-server install"
                            + " NODE.node --overwrite. Then: " + command;
        }

        List<Struct> json() {
            return results.stream()
                    .map(result -> new JsonObjectBuilder()
                            .with("node", result.node().name())
                            .with("confirmed", result.verdict() == PushVerdict.CONFIRMED)
                            .with(
                                    "changes",
                                    Values.of(result.response().getChangesList().stream()
                                            .map(Values::of)
                                            .toList()))
                            .with("error", result.error())
                            .build())
                    .toList();
        }
    }

    /** Signs the revision that the folder has. */
    RevisionPush(CommandContext context, SetupFolder folder, Inventory inventory)
            throws IOException, GeneralSecurityException {
        this.context = context;
        this.folder = folder;
        this.inventory = inventory;
        this.signed =
                folder.sign(inventory, context.userAtHost(), context.time().instant());
        this.credentials = ClientTls.trustingPem(folder.trustedCas()).credentials();
        // The caller's own token first, so that the audit log names the right person.
        List<String> known = Stream.concat(
                        inventory.operatorTokens().stream(), inventory.formerOperatorTokens().stream())
                .toList();
        this.tokens = Stream.concat(context.tokenIfReadable().filter(known::contains).stream(), known.stream())
                .distinct()
                .toList();
    }

    /** Returns the nodes that don't have this revision with its certificates, or can't say so. Changes nothing. */
    List<String> nodesThatLag(List<InventoryNode> nodes) throws IOException {
        return check(nodes).stream()
                .filter(result -> result.verdict() != PushVerdict.UNCHANGED
                        || result.response().getChangesCount() > 0)
                .map(result -> result.node().name() + (result.error().isEmpty() ? "" : " (" + result.error() + ")"))
                .toList();
    }

    PushReport pushTo(List<InventoryNode> nodes) throws IOException {
        List<NodeResult> checked = check(nodes);
        boolean needsAll = checked.stream().anyMatch(result -> result.response().getNeedsAllNodes());
        boolean isStopped = checked.stream()
                .anyMatch(result -> result.verdict() == PushVerdict.REFUSED
                        || (needsAll && result.verdict() != PushVerdict.UNCHANGED));
        List<NodeResult> results = new ArrayList<>();
        for (NodeResult result : checked) {
            if (isStopped || result.verdict() != PushVerdict.UNCHANGED) {
                results.add(result);
                continue;
            }
            // Another node may have passed the revision on meanwhile. Then only the new tokens work.
            NodeResult installed = call(
                    result.node(),
                    Stream.concat(Stream.of(result.token()), tokens.stream())
                            .distinct()
                            .toList(),
                    false);
            isStopped = installed.verdict() == PushVerdict.REFUSED;
            results.add(installed.verdict() == PushVerdict.UNCHANGED ? result.as(PushVerdict.CONFIRMED) : installed);
        }
        return new PushReport(inventory.revision(), results);
    }

    private List<NodeResult> check(List<InventoryNode> nodes) throws IOException {
        List<NodeResult> results = new ArrayList<>();
        for (InventoryNode node :
                nodes.stream().sorted(Comparator.comparing(InventoryNode::name)).toList()) {
            results.add(call(node, tokens, true));
        }
        return results;
    }

    private NodeResult call(InventoryNode node, List<String> candidates, boolean isDryRun) throws IOException {
        PushRevisionRequest request = PushRevisionRequest.newBuilder()
                .setNodeId(node.name())
                .setRevision(inventory.revision())
                .setSignedRevision(signed)
                .setPrivateKey(folder.privateKey(node))
                .setOperatorToken(inventory.operatorTokens().get(0))
                .setDryRun(isDryRun)
                .setRequestedBy(context.userAtHost())
                .build();
        Endpoint endpoint = Endpoint.parse(node.api());
        for (String token : candidates) {
            try (ClusterClient client = new ClusterClient(
                    context.time(),
                    List.of(endpoint),
                    context.timeout(),
                    () -> credentials,
                    Optional.of(ClientToken.from(() -> token)))) {
                CallResult<PushRevisionResponse> result =
                        client.callNode(endpoint, SetupServiceGrpc.getPushRevisionMethod(), request, context.timeout());
                if (result.response().isPresent()) {
                    return new NodeResult(
                            node, PushVerdict.UNCHANGED, result.response().get(), token, "");
                }
                if (!result.failure().orElseThrow().isDenied()) {
                    return failed(node, result.failure().orElseThrow());
                }
            }
        }
        return failed(
                node,
                PushVerdict.REFUSED,
                "it knows no operator of this folder. If another copy of the folder has changed the cluster, replace"
                        + " this copy with that one, and repeat your change there");
    }

    private static NodeResult failed(InventoryNode node, FailedAttempt attempt) {
        Status status = attempt.failure().getStatus();
        String reason = ErrorDetails.of(attempt.failure()).reason();
        String install = ". Install " + node.name() + ".node on its machine";
        if (status.getCode() == Status.Code.FAILED_PRECONDITION) {
            PushVerdict verdict = reason.equals("REVISION_REFUSED") ? PushVerdict.REFUSED : PushVerdict.UNABLE;
            return failed(node, verdict, String.valueOf(status.getDescription()));
        }
        if (status.getCode() == Status.Code.UNIMPLEMENTED) {
            return failed(node, PushVerdict.UNABLE, "its release has no --push" + install + ", or upgrade it");
        }
        return attempt.isTlsFailure()
                ? failed(node, PushVerdict.UNABLE, attempt.description() + install)
                : failed(node, PushVerdict.MISSING, attempt.description());
    }

    private static NodeResult failed(InventoryNode node, PushVerdict verdict, String error) {
        return new NodeResult(node, verdict, PushRevisionResponse.getDefaultInstance(), "", error);
    }
}
