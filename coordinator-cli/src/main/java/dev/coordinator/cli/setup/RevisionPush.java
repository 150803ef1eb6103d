package dev.coordinator.cli.setup;

import com.google.protobuf.ByteString;
import dev.coordinator.cli.setup.Inventory.InventoryNode;
import dev.coordinator.cli.setup.NodeResult.PushVerdict;
import dev.coordinator.cli.setup.NodeResult.PushedNode;
import dev.coordinator.client.Endpoint;
import dev.coordinator.client.internal.ErrorDetails;
import dev.coordinator.command.CommandContext;
import dev.coordinator.command.OldNode;
import dev.coordinator.command.connection.CallResult;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.connection.FailedAttempt;
import dev.coordinator.v1.PushRevisionRequest;
import dev.coordinator.v1.PushRevisionResponse;
import dev.coordinator.v1.PushTarget;
import io.grpc.Status;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Delivery of a revision to running nodes. All nodes check it first, so that a refusal changes none of them. Then they
 * install it in the order of their names, so that of two operators at the same time, one loses at the first.
 *
 * <p>The folder only says where to begin. Each node responds with the cluster's list of nodes, and a push is complete when
 * every node on the newest list has confirmed it.
 *
 * <p>No node changes if the revision has an untrusted signature, another cluster id or a revoked token, if it doesn't
 * descend from a node's revision, or if it would lock out the operator or a node. A node with an expired certificate or
 * edited rules doesn't hold up the others. Nor does a silent node, unless the others still lack
 * {@code --replace-ca switch} or {@code finish}.
 *
 * <p>A node that the folder lacks gets the access rules, but no new certificate. A node that the cluster lacks doesn't
 * count. Each node also gets its own private key, which it never passes on.
 */
final class RevisionPush {

    private static final int MAX_ROUNDS = 3;
    private static final Duration BUSY_DELAY = Duration.ofMillis(250);

    private final CommandContext context;
    private final PushTransport transport;
    private final SetupFolder folder;
    private final Inventory inventory;
    private final ByteString signed;
    private final List<String> tokens;

    /** The token that each node has accepted last. It is tried first, so that the audit log has no needless failure. */
    private final Map<String, String> acceptedTokens = new HashMap<>();

    /** Signs the revision. */
    RevisionPush(CommandContext context, PushTransport transport, SetupFolder folder, FolderRevision revision)
            throws IOException, GeneralSecurityException {
        this.context = context;
        this.transport = transport;
        this.folder = folder;
        this.inventory = revision.inventory();
        this.signed = folder.sign(revision, context.userAtHost(), context.time().instant());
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
        return check(nodes, true).results().stream()
                .filter(result -> result.verdict() != PushVerdict.NO_MEMBER)
                .filter(result -> result.verdict() != PushVerdict.UNCHANGED
                        || result.response().getChangesCount() > 0)
                .map(result -> result.node().name() + (result.error().isEmpty() ? "" : " (" + result.error() + ")"))
                .toList();
    }

    /**
     * Asks these nodes, and the others that they name, whether they would accept the revision. Changes nothing.
     *
     * @param isForCertificates whether a node must get its certificate too, which the folder can't give to one that it lacks
     */
    PushReport check(List<InventoryNode> nodes, boolean isForCertificates) throws IOException {
        SortedMap<String, NodeResult> results = new TreeMap<>();
        for (InventoryNode node :
                nodes.stream().sorted(Comparator.comparing(InventoryNode::name)).toList()) {
            results.put(node.name(), call(new PushedNode(node.name(), node.api(), true), true));
        }
        // A node that the folder lacks may know a newer list.
        for (int round = 0; round < MAX_ROUNDS; round++) {
            for (PushTarget member : newestMembers(results.values())) {
                if (isUnasked(member, results.get(member.getNodeId()))) {
                    results.put(member.getNodeId(), checkOutsideFolder(member, isForCertificates));
                }
            }
        }
        List<PushTarget> members = newestMembers(results.values());
        List<NodeResult> counted = results.values().stream()
                .map(result -> result.verdict() == PushVerdict.UNCHANGED || mayBeMember(result, members)
                        ? result
                        : result.as(PushVerdict.NO_MEMBER))
                .toList();
        return new PushReport(inventory.revision(), true, counted);
    }

    /** A node that doesn't respond at the folder's address may have moved. */
    private static boolean isUnasked(PushTarget member, @Nullable NodeResult known) {
        return known == null
                || (known.verdict() == PushVerdict.MISSING
                        && !known.node().address().equals(member.getApiAddress()));
    }

    private NodeResult checkOutsideFolder(PushTarget member, boolean isForCertificates) throws IOException {
        NodeResult result = call(new PushedNode(member.getNodeId(), member.getApiAddress(), false), true);
        return isForCertificates && result.verdict() == PushVerdict.UNCHANGED
                ? new NodeResult(
                        result.node(),
                        PushVerdict.UNABLE,
                        result.response(),
                        "the cluster has this node at " + member.getApiAddress()
                                + ", but this folder has no certificate for that")
                : result;
    }

    /** If no node has named the members, all nodes of the folder count. */
    private static boolean mayBeMember(NodeResult result, List<PushTarget> members) {
        return members.isEmpty()
                || members.stream()
                        .anyMatch(member ->
                                member.getNodeId().equals(result.node().name()));
    }

    /** The nodes on the newest list that any of these has responded with. */
    private static List<PushTarget> newestMembers(Collection<NodeResult> results) {
        long newest = results.stream()
                .mapToLong(result -> result.response().getRosterVersion())
                .max()
                .orElse(0);
        return results.stream()
                .map(NodeResult::response)
                .filter(response -> response.getRosterVersion() == newest)
                .flatMap(response -> response.getMembersList().stream())
                .distinct()
                .toList();
    }

    /** Installs the revision on the nodes that have passed the {@link #check}, unless one of them has stopped it. */
    PushReport install(PushReport checked) throws IOException {
        boolean needsAll =
                checked.results().stream().anyMatch(result -> result.response().getNeedsAllNodes());
        boolean isStopped = (needsAll && !checked.isComplete())
                || checked.results().stream().anyMatch(RevisionPush::stopsThePush);
        SortedMap<String, NodeResult> results = new TreeMap<>();
        List<NodeResult> responses = new ArrayList<>(checked.results());
        for (NodeResult result : checked.results()) {
            NodeResult outcome = result;
            if (!isStopped && result.verdict() == PushVerdict.UNCHANGED) {
                NodeResult installed = call(result.node(), false);
                responses.add(installed);
                isStopped = stopsThePush(installed);
                outcome = installed.verdict() == PushVerdict.UNCHANGED ? confirmed(result, installed) : installed;
            }
            results.put(result.node().name(), outcome);
        }
        newestMembers(responses).forEach(member -> requireSameNode(member, results));
        return new PushReport(inventory.revision(), false, List.copyOf(results.values()));
    }

    /** Another push has won, or may be winning. A node that is broken must not keep a revocation from the others. */
    private static boolean stopsThePush(NodeResult result) {
        return result.verdict() == PushVerdict.REFUSED || result.verdict() == PushVerdict.BUSY;
    }

    /** Reports the changes of the check, because another node may have passed the revision on since. */
    private static NodeResult confirmed(NodeResult checked, NodeResult installed) {
        PushRevisionResponse response = checked.response().toBuilder()
                .setStorageId(installed.response().getStorageId())
                .build();
        return new NodeResult(checked.node(), PushVerdict.CONFIRMED, response, "");
    }

    /** A node that has joined meanwhile, also in place of another one, may have joined before the others had the revision. */
    private static void requireSameNode(PushTarget member, Map<String, NodeResult> results) {
        NodeResult known = results.get(member.getNodeId());
        int storageId = known == null ? 0 : known.response().getStorageId();
        boolean isOtherNode = storageId != 0 && storageId != member.getStorageId();
        if (known == null || known.verdict() == PushVerdict.NO_MEMBER || isOtherNode) {
            PushedNode node = new PushedNode(member.getNodeId(), member.getApiAddress(), false);
            results.put(node.name(), NodeResult.failed(node, PushVerdict.MISSING, "it has joined during this push"));
        }
    }

    /** Waits for a node that works on another push. It is alive, and may refuse this revision after that one. */
    private NodeResult call(PushedNode node, boolean isDryRun) throws IOException {
        PushRevisionRequest request = PushRevisionRequest.newBuilder()
                .setNodeId(node.name())
                .setRevision(inventory.revision())
                .setSignedRevision(signed)
                .setPrivateKey(
                        node.isInFolder()
                                ? folder.privateKey(inventory.node(node.name()).orElseThrow())
                                : "")
                .setOperatorToken(inventory.operatorTokens().getFirst())
                .setDryRun(isDryRun)
                .setRequestedBy(context.userAtHost())
                .build();
        long start = context.time().nanoTime();
        NodeResult result = callOnce(node, request);
        while (result.verdict() == PushVerdict.BUSY
                && context.time().since(start).compareTo(context.timeout()) < 0
                && ClusterClient.sleep(context.time(), BUSY_DELAY)) {
            result = callOnce(node, request);
        }
        return result;
    }

    /** Tries all tokens, because the node has either the operators of this revision or those of an earlier one. */
    private NodeResult callOnce(PushedNode node, PushRevisionRequest request) {
        List<String> candidates = Stream.concat(Stream.ofNullable(acceptedTokens.get(node.name())), tokens.stream())
                .distinct()
                .toList();
        for (String token : candidates) {
            CallResult<PushRevisionResponse> result = transport.send(Endpoint.parse(node.address()), token, request);
            Optional<FailedAttempt> failure = result.failure();
            if (failure.isEmpty()) {
                acceptedTokens.put(node.name(), token);
                return new NodeResult(node, PushVerdict.UNCHANGED, result.orThrow(), "");
            }
            if (!failure.get().isDenied()) {
                return failed(node, failure.get());
            }
        }
        return NodeResult.failed(
                node,
                PushVerdict.REFUSED,
                "it knows no operator of this folder. If another copy of the folder has changed the cluster, replace"
                        + " this copy with that one, and repeat your change there");
    }

    private static NodeResult failed(PushedNode node, FailedAttempt attempt) {
        Status status = attempt.failure().getStatus();
        String reason = ErrorDetails.of(attempt.failure()).reason();
        String install = ". Install " + node.name() + ".node on its machine";
        return switch (status.getCode()) {
            case FAILED_PRECONDITION ->
                NodeResult.failed(
                        node,
                        reason.equals("REVISION_REFUSED") ? PushVerdict.REFUSED : PushVerdict.UNABLE,
                        String.valueOf(status.getDescription()));
            case RESOURCE_EXHAUSTED -> NodeResult.failed(node, PushVerdict.BUSY, attempt.description());
            case UNIMPLEMENTED -> NodeResult.failed(node, PushVerdict.UNABLE, "it " + OldNode.REFUSAL);
            default ->
                attempt.isTlsFailure()
                        ? NodeResult.failed(node, PushVerdict.UNABLE, attempt.description() + install)
                        : NodeResult.failed(node, PushVerdict.MISSING, attempt.description());
        };
    }
}
