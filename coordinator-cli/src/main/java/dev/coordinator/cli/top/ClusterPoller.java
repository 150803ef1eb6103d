package dev.coordinator.cli.top;

import dev.coordinator.cli.cluster.ClusterStatus;
import dev.coordinator.cli.cluster.FallbackReader;
import dev.coordinator.cli.cluster.FallbackReader.NodeRead;
import dev.coordinator.cli.cluster.NodeView;
import dev.coordinator.cli.cluster.QuorumStatus;
import dev.coordinator.cli.top.ClusterSnapshot.ApplyRates;
import dev.coordinator.cli.top.ClusterSnapshot.DataSource;
import dev.coordinator.cli.top.ClusterSnapshot.PoolDetails;
import dev.coordinator.cli.top.ClusterSnapshot.PoolListing;
import dev.coordinator.cli.top.ClusterSnapshot.TimePoint;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.v1.Change;
import dev.coordinator.v1.Consistency;
import dev.coordinator.v1.GetHistoryRequest;
import dev.coordinator.v1.GetHistoryResponse;
import dev.coordinator.v1.ListInstancesRequest;
import dev.coordinator.v1.ListInstancesResponse;
import dev.coordinator.v1.ListPoolsResponse;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolServiceGrpc;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Poller that reads a snapshot of the cluster.
 *
 * <p>It reads the status of every node. A {@link FallbackReader} reads the pools, from the same node as before as long
 * as that responds. If no node responds, the previous data is kept and marked as stale.
 *
 * <p>While a pool is open, only that pool is read. Not thread-safe.
 */
final class ClusterPoller {

    private static final int MAX_INSTANCES = 200;
    private static final int MAX_CHANGES = 20;

    private final ClusterClient cluster;
    private final Duration timeout;
    private final String prefix;
    private final int maxPools;
    private final Map<String, String> nodesByAddress = new HashMap<>();
    private String lastSource = "";
    private TimePoint requestedAt;

    /**
     * Sends nothing yet.
     *
     * @param timeout timeout of each request
     * @param prefix prefix of the pools' names
     * @param maxPools maximum number of pools
     */
    ClusterPoller(ClusterClient cluster, Duration timeout, String prefix, int maxPools) {
        this.cluster = cluster;
        this.timeout = timeout;
        this.prefix = prefix;
        this.maxPools = maxPools;
        this.requestedAt = TimePoint.now(cluster.time());
    }

    ClusterSnapshot poll(ClusterSnapshot before, String opened) {
        ClusterStatus status = ClusterStatus.collect(cluster, timeout).proveQuorum(cluster, timeout);
        List<NodeView> nodes = withKnownNames(status);
        QuorumStatus quorum = QuorumStatus.of(nodes);
        PoolListing listing = before.poolListing();
        Optional<PoolDetails> details = Optional.empty();
        if (quorum.unreadableReason().isPresent()) {
            String reason = quorum.unreadableReason().get();
            listing = listing.markStale(reason);
            details = before.poolDetails().map(old -> old.markStale(reason));
        } else if (opened.isEmpty()) {
            listing = readListing(reader(status, quorum), listing);
        } else {
            details = Optional.of(readDetails(reader(status, quorum), opened, before.poolDetails()));
        }
        return new ClusterSnapshot(
                nodes, Optional.of(quorum), ApplyRates.between(before.nodes(), nodes), listing, details);
    }

    /**
     * Adds the node ids to endpoints that don't respond now but did before. Otherwise such an endpoint would count as
     * one more node if the node is listed under another name of its machine.
     */
    private List<NodeView> withKnownNames(ClusterStatus clusterStatus) {
        clusterStatus.endpointsByNode().forEach((node, endpoint) -> nodesByAddress.put(endpoint.toString(), node));
        List<NodeView> nodes = clusterStatus.nodes();
        Set<String> seen = nodes.stream().map(NodeView::nodeId).collect(Collectors.toSet());
        List<NodeView> named = new ArrayList<>();
        for (NodeView node : nodes) {
            String id = node.nodeId().isEmpty() ? nodesByAddress.getOrDefault(node.apiAddress(), "") : "";
            if (id.isEmpty()) {
                named.add(node);
            } else if (seen.add(id)) {
                named.add(NodeView.unreachable(
                        id, node.apiAddress(), node.listed(), node.failure().orElseThrow()));
            }
        }
        return named;
    }

    /** Without a quorum only one node is tried, because the others would time out too. */
    private FallbackReader reader(ClusterStatus status, QuorumStatus quorum) {
        List<String> nodes = status.endpointsByNode().keySet().stream()
                .sorted(Comparator.comparing(node -> !node.equals(lastSource)))
                .limit(quorum.hasQuorum() ? Long.MAX_VALUE : 1)
                .toList();
        return new FallbackReader(cluster, status, nodes, timeout, () -> requestedAt = TimePoint.now(cluster.time()));
    }

    private DataSource recordSource(NodeRead<?> read) {
        if (read.isStale()) {
            return DataSource.stale(read.node(), requestedAt, "there is no quorum (" + read.errors() + ")");
        }
        lastSource = read.node();
        return DataSource.current(read.node(), requestedAt);
    }

    private PoolListing readListing(FallbackReader reader, PoolListing before) {
        NodeRead<ListPoolsResponse> read = reader.listPools(prefix, maxPools);
        DataSource source = recordSource(read);
        return read.response()
                .map(all -> new PoolListing(
                        all.getPoolsList(), !all.getNextPageToken().isEmpty(), source))
                .orElseGet(() -> before.markStale(read.errors()));
    }

    private PoolDetails readDetails(FallbackReader reader, String name, Optional<PoolDetails> before) {
        NodeRead<Pool> read = reader.getPool(name);
        DataSource source = recordSource(read);
        if (read.response().isEmpty()) {
            boolean isKnown = !read.notFound()
                    && before.isPresent()
                    && before.get().name().equals(name);
            return isKnown ? before.get().markStale(read.errors()) : PoolDetails.missing(name, source);
        }
        ListInstancesRequest instancesRequest = ListInstancesRequest.newBuilder()
                .setPool(name)
                .setPageSize(MAX_INSTANCES)
                .setConsistency(Consistency.CONSISTENCY_STALE)
                .build();
        ListInstancesResponse instances = cluster.callNode(
                        read.endpoint(), PoolServiceGrpc.getListInstancesMethod(), instancesRequest, timeout)
                .response()
                .orElse(ListInstancesResponse.getDefaultInstance());
        GetHistoryRequest historyRequest = GetHistoryRequest.newBuilder()
                .setPool(name)
                .setLimit(MAX_CHANGES)
                .setNewestFirst(true)
                .setConsistency(Consistency.CONSISTENCY_STALE)
                .build();
        List<Change> changes = cluster.callNode(
                        read.endpoint(), PoolServiceGrpc.getGetHistoryMethod(), historyRequest, timeout)
                .response()
                .map(GetHistoryResponse::getChangesList)
                .orElse(List.of());
        return new PoolDetails(
                name,
                read.response(),
                instances.getInstancesList(),
                !instances.getNextPageToken().isEmpty(),
                changes,
                source);
    }
}
