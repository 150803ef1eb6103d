package dev.coordinator.server.raft.transport;

import dev.coordinator.server.raft.transport.PeerRpcMessage.PeerRpcRequest;
import dev.coordinator.server.raft.transport.PeerRpcMessage.PeerRpcResponse;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a node of a recovered cluster tells the nodes of the cluster that it has replaced.
 *
 * <p>The notice is never sent, only given as a response. A node believes it only at the address of a voter, from
 * a peer that has the certificate for that address, and a copy of the data on another machine can't stop a cluster. It
 * is the body of a rejection, which releases before 1.2 ignore.
 */
public record ReplacementNotice(String oldClusterId, String newClusterId) {

    private static final Pattern TEXT = Pattern.compile("replaced (\\S{1,64}) by ([A-Za-z0-9._-]{1,64})");

    /** Whether a node of the old cluster has sent this request. */
    boolean concerns(PeerRpcRequest request) {
        return request.clusterId().equals(oldClusterId) || NodeInfoProtocol.isRequest(request, oldClusterId);
    }

    PeerRpcResponse response() {
        return new PeerRpcResponse(
                PeerRpcResponse.ResponseKind.REJECTED,
                ("replaced " + oldClusterId + " by " + newClusterId).getBytes(StandardCharsets.US_ASCII));
    }

    /** The notice in a response; empty if it has none for this cluster. */
    public static Optional<ReplacementNotice> in(PeerRpcResponse response, String ownClusterId) {
        if (response.kind() != PeerRpcResponse.ResponseKind.REJECTED) {
            return Optional.empty();
        }
        Matcher parts = TEXT.matcher(new String(response.body(), StandardCharsets.US_ASCII));
        return parts.matches() && ownClusterId.equals(parts.group(1))
                ? Optional.of(new ReplacementNotice(ownClusterId, String.valueOf(parts.group(2))))
                : Optional.empty();
    }
}
