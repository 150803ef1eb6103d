package dev.coordinator.cli.cluster;

import com.google.protobuf.Struct;
import dev.coordinator.cli.cluster.NodeView.AddressKind;
import dev.coordinator.client.Endpoint;
import dev.coordinator.client.UnixEndpoint;
import dev.coordinator.command.connection.CallResult;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.command.connection.ClusterClient.ClusterUnavailableException;
import dev.coordinator.command.connection.FailedAttempt;
import dev.coordinator.command.connection.FailureReason;
import dev.coordinator.command.connection.FailureReason.ReasonKind;
import dev.coordinator.command.text.JsonObjectBuilder;
import dev.coordinator.command.text.MessageJson;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.Consistency;
import dev.coordinator.v1.ListPoolsRequest;
import dev.coordinator.v1.Node;
import dev.coordinator.v1.NodeRole;
import dev.coordinator.v1.NodeStanding;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.StatusRequest;
import dev.coordinator.v1.StatusResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Status of every node that could be found: the configured endpoints, and the nodes that their responses list.
 *
 * <p>Each node is asked once. A node that responded at one address isn't asked at another.
 */
public final class ClusterStatus {

    private final Map<Endpoint, CallResult<StatusResponse>> results = new LinkedHashMap<>();
    private final Map<String, StatusResponse> statuses = new LinkedHashMap<>();
    private final Map<String, Endpoint> endpointsByNode = new LinkedHashMap<>();
    private final Map<String, Node> listed = new LinkedHashMap<>();
    private final Set<String> provingQuorum = new LinkedHashSet<>();
    private long rosterVersion = -1;
    private Duration duration = Duration.ZERO;

    private ClusterStatus() {}

    /** Asks every node, each with the timeout of the client. */
    public static ClusterStatus collect(ClusterClient cluster) {
        return collect(cluster, cluster.timeout());
    }

    /** Asks every node, each with this timeout. */
    public static ClusterStatus collect(ClusterClient cluster, Duration timeout) {
        ClusterStatus clusterStatus = new ClusterStatus();
        long beganNanos = cluster.time().nanoTime();
        Collection<Endpoint> unasked = cluster.endpoints();
        while (!unasked.isEmpty()) {
            cluster.callEach(unasked, ClusterServiceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance(), timeout)
                    .forEach(clusterStatus::add);
            unasked = clusterStatus.unasked();
        }
        clusterStatus.duration = cluster.time().since(beganNanos);
        return clusterStatus;
    }

    /**
     * Tries a read that needs a quorum through each node that has a leader, if too few nodes respond to this machine to
     * confirm that leader.
     */
    public ClusterStatus proveQuorum(ClusterClient cluster, Duration timeout) {
        List<NodeView> nodes = nodes();
        QuorumStatus quorum = QuorumStatus.of(nodes);
        long silent = nodes.stream()
                .filter(node -> node.countsForQuorum() && node.status().isEmpty())
                .count();
        if (quorum.hasQuorum() || !quorum.isOneCluster() || quorum.followers() + silent <= quorum.voters() / 2) {
            return this;
        }
        Map<Endpoint, String> withLeader = new LinkedHashMap<>();
        nodes.stream()
                .filter(node -> !node.leader().isEmpty() && !node.isOutsideCluster())
                .forEach(node ->
                        endpointOf(node.nodeId()).ifPresent(endpoint -> withLeader.put(endpoint, node.nodeId())));
        ListPoolsRequest read = ListPoolsRequest.newBuilder()
                .setPageSize(1)
                .setConsistency(Consistency.CONSISTENCY_LINEARIZABLE)
                .build();
        long beganNanos = cluster.time().nanoTime();
        cluster.callEach(withLeader.keySet(), PoolServiceGrpc.getListPoolsMethod(), read, timeout)
                .forEach((endpoint, result) -> {
                    if (result.response().isPresent()) {
                        provingQuorum.add(Objects.requireNonNull(withLeader.get(endpoint)));
                    }
                });
        duration = duration.plus(cluster.time().since(beganNanos));
        return this;
    }

    /** How long it took to ask all nodes. */
    public Duration duration() {
        return duration;
    }

    /** The endpoint at which each node responded, by node id. */
    public Map<String, Endpoint> endpointsByNode() {
        return Collections.unmodifiableMap(endpointsByNode);
    }

    /** The statuses of the nodes that have responded, in the order of {@link #nodes}. */
    List<StatusResponse> responses() {
        return nodes().stream().flatMap(node -> node.status().stream()).toList();
    }

    /** All known nodes, those with problems first. */
    public List<NodeView> nodes() {
        List<NodeView> nodes = new ArrayList<>();
        statuses.forEach((id, status) -> {
            NodeView node = NodeView.responding(status, address(id), listed(id));
            nodes.add(provingQuorum.contains(id) ? node.provingQuorum() : node);
        });
        Set<Endpoint> explained = new LinkedHashSet<>();
        listed.forEach((id, node) -> {
            if (!statuses.containsKey(id)) {
                Optional<Endpoint> endpoint = endpoint(node);
                endpoint.ifPresent(explained::add);
                nodes.add(NodeView.unreachable(
                        id,
                        node.getApiAddress(),
                        Optional.of(node),
                        endpoint.map(this::failureAt)
                                .orElse(new FailureReason(ReasonKind.OTHER, "no usable API address"))));
            }
        });
        List<FailedAttempt> unlisted = failures().stream()
                .filter(attempt -> !explained.contains(attempt.endpoint()))
                .toList();
        nodes.addAll(unlisted(
                unlisted, nodes.stream().filter(node -> node.status().isEmpty()).count()));
        nodes.sort(NodeView.PROBLEMS_FIRST);
        return nodes;
    }

    /**
     * Endpoints that don't respond and that no node lists. They count as further addresses of the listed nodes that
     * don't respond, as long as there are any; a Unix socket of this machine always does. The rest is unknown to the
     * cluster. If no node of the cluster has responded, each of them may be a voter.
     */
    private List<NodeView> unlisted(List<FailedAttempt> silent, long silentNodes) {
        boolean hasRoster = statuses.values().stream().anyMatch(status -> !status.getWaitingToBeAdded());
        List<NodeView> views = new ArrayList<>();
        long nodes = silentNodes;
        for (FailedAttempt attempt : silent) {
            boolean isAlias = attempt.endpoint() instanceof UnixEndpoint || nodes-- > 0;
            AddressKind kind =
                    isAlias ? AddressKind.ALIAS : hasRoster ? AddressKind.UNKNOWN_ENDPOINT : AddressKind.NODE;
            views.add(NodeView.unlisted(kind, attempt.endpoint().toString(), attempt.reason()));
        }
        return views;
    }

    /** Failed requests, in the order in which they were sent. */
    List<FailedAttempt> failures() {
        return results.values().stream()
                .flatMap(result -> result.failure().stream())
                .toList();
    }

    private void add(Endpoint endpoint, CallResult<StatusResponse> result) {
        results.put(endpoint, result);
        if (result.response().isPresent()) {
            StatusResponse status = result.response().get();
            statuses.putIfAbsent(status.getNodeId(), status);
            endpointsByNode.putIfAbsent(status.getNodeId(), endpoint);
            list(status);
        }
    }

    /** Keeps the newest list of nodes; of two equally new ones the leader's, which has more details. */
    private void list(StatusResponse status) {
        if (status.getRosterVersion() > rosterVersion) {
            rosterVersion = status.getRosterVersion();
            listed.clear();
        }
        if (status.getRosterVersion() == rosterVersion) {
            boolean leads = status.getRole() == NodeRole.NODE_ROLE_LEADER;
            status.getNodesList()
                    .forEach(node -> listed.merge(node.getNodeId(), node, (known, other) -> leads ? other : known));
        }
    }

    /** @throws ClusterUnavailableException if no node responded */
    ClusterStatus requireResponse() {
        if (statuses.isEmpty()) {
            throw new ClusterUnavailableException(failures());
        }
        return this;
    }

    /** The responding node with the highest applied index. */
    public Optional<String> mostAdvanced() {
        return statuses.values().stream()
                .max(Comparator.comparingLong(StatusResponse::getAppliedIndex))
                .map(StatusResponse::getNodeId);
    }

    /** The node that a majority follows; empty if there is none. */
    public String leaderId() {
        QuorumStatus quorum = QuorumStatus.of(nodes());
        return quorum.hasQuorum() ? quorum.leader() : "";
    }

    /** 0 without a leader that has responded. */
    long term() {
        return leaderStatus().map(StatusResponse::getTerm).orElse(0L);
    }

    Optional<StatusResponse> leaderStatus() {
        return statusOf(leaderId());
    }

    Optional<Endpoint> leaderEndpoint() {
        return endpointOf(leaderId());
    }

    Optional<StatusResponse> statusOf(String node) {
        return Optional.ofNullable(statuses.get(node));
    }

    /** The endpoint of a node: where it responded, otherwise its listed address. */
    Optional<Endpoint> endpointOf(String node) {
        return respondingAt(node).or(() -> listed(node).flatMap(ClusterStatus::endpoint));
    }

    /** The endpoint at which a node has responded; empty if it hasn't. */
    public Optional<Endpoint> respondingAt(String node) {
        return Optional.ofNullable(endpointsByNode.get(node));
    }

    /** The API endpoints of all listed nodes. */
    List<Endpoint> listedEndpoints() {
        return listed.values().stream().flatMap(node -> endpoint(node).stream()).toList();
    }

    Optional<Node> listed(String node) {
        return Optional.ofNullable(listed.get(node));
    }

    Collection<Node> listed() {
        return List.copyOf(listed.values());
    }

    /** The voters that remain when this node is stopped. */
    RemainingVoters votersWithout(String stopped) {
        String leader = leaderId();
        List<String> voters = listed.values().stream()
                .filter(node -> node.getStanding() != NodeStanding.NODE_STANDING_JOINING)
                .map(Node::getNodeId)
                .toList();
        long fit = voters.stream()
                .filter(node -> !node.equals(stopped))
                .flatMap(node -> statusOf(node).stream())
                .filter(status -> !leader.isEmpty() && status.getLeaderId().equals(leader))
                .filter(status -> !status.getDraining())
                .count();
        return new RemainingVoters(Math.toIntExact(fit), voters.size());
    }

    private Collection<Endpoint> unasked() {
        return listed.values().stream()
                .filter(node -> !statuses.containsKey(node.getNodeId()))
                .flatMap(node -> endpoint(node).stream())
                .filter(endpoint -> !results.containsKey(endpoint))
                .distinct()
                .toList();
    }

    private String address(String nodeId) {
        Node node = listed.get(nodeId);
        return node == null || node.getApiAddress().isEmpty()
                ? String.valueOf(endpointsByNode.get(nodeId))
                : node.getApiAddress();
    }

    private FailureReason failureAt(Endpoint endpoint) {
        return Optional.ofNullable(results.get(endpoint))
                .flatMap(CallResult::failure)
                .map(FailedAttempt::reason)
                .orElse(new FailureReason(ReasonKind.WRONG_ADDRESS, "another node responds there"));
    }

    private static Optional<Endpoint> endpoint(Node node) {
        try {
            return Optional.of(Endpoint.parse(node.getApiAddress()));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /**
     * The voters that remain when one node is stopped.
     *
     * @param available number of other voters that follow the leader and are not being drained
     * @param total number of voters of the whole cluster, including the one to be stopped
     */
    record RemainingVoters(int available, int total) {

        boolean isQuorum() {
            return available >= total / 2 + 1;
        }

        String summary() {
            return available + " of " + total + " voters remain" + (isQuorum() ? "" : ", which is not a quorum");
        }
    }

    /** JSON of the quorum status and of every node's own response. */
    public static Struct json(QuorumStatus quorum, List<NodeView> nodes) {
        return new JsonObjectBuilder()
                .with("clusterId", quorum.isOneCluster() ? quorum.clusters().getFirst() : "")
                .with("leaderId", quorum.hasQuorum() ? quorum.leader() : "")
                .with("quorum", quorum.hasQuorum())
                .with("nodes", nodes.stream().map(ClusterStatus::json).toList())
                .build();
    }

    private static Struct json(NodeView node) {
        JsonObjectBuilder json = new JsonObjectBuilder()
                .with("nodeId", node.nodeId())
                .with("apiAddress", node.apiAddress())
                .with("reachable", node.status().isPresent())
                .with("waitingToBeAdded", node.isWaitingToBeAdded())
                .with("problem", node.error());
        node.status().ifPresent(status -> json.with("status", MessageJson.struct(status)));
        return json.build();
    }
}
