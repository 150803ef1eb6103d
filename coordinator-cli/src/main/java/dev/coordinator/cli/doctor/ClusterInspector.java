package dev.coordinator.cli.doctor;

import dev.coordinator.cli.cluster.ClusterStatus;
import dev.coordinator.cli.cluster.FallbackReader;
import dev.coordinator.cli.cluster.FallbackReader.NodeRead;
import dev.coordinator.cli.cluster.NodeView;
import dev.coordinator.cli.cluster.QuorumStatus;
import dev.coordinator.cli.doctor.ClockRateProbe.ClockRateMeasurement;
import dev.coordinator.cli.doctor.InspectionData.PoolReadResult;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.time.Time;
import dev.coordinator.v1.Consistency;
import dev.coordinator.v1.GetPolicyRequest;
import dev.coordinator.v1.Host;
import dev.coordinator.v1.ListHostsRequest;
import dev.coordinator.v1.ListHostsResponse;
import dev.coordinator.v1.ListSitesRequest;
import dev.coordinator.v1.ListSitesResponse;
import dev.coordinator.v1.OverviewServiceGrpc;
import dev.coordinator.v1.PolicyServiceGrpc;
import dev.coordinator.v1.StatusResponse;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Inspector that collects data about a cluster for a short time. Changes nothing.
 *
 * <p>It reads the status of every node twice. In between it reads the pools and the leader's clock.
 *
 * @param span minimum duration; a longer one compares clock rates more precisely
 * @param maxPools maximum number of pools to keep of each severity; all are read
 */
public record ClusterInspector(ClusterClient cluster, Duration span, int maxPools) {

    /**
     * Collects the data.
     *
     * @param version of coordctl
     * @param origin where the endpoints are configured, for messages
     */
    public InspectionData inspect(String version, String origin) {
        Time time = cluster.time();
        ClusterStatus first = collect();
        long began = time.nanoTime();
        PoolReadResult pools = readPools(first);
        long end = first.endpointsByNode().isEmpty() ? began : time.nanoTime() + span.toNanos();
        // These are not the first requests of their kind, so the responses are quick.
        Optional<ClockRateMeasurement> clock = first.respondingAt(first.leaderId())
                .flatMap(leader -> new ClockRateProbe(cluster, leader).measureUntil(end));
        ClusterClient.sleep(time, Duration.ofNanos(end - time.nanoTime()));
        Duration between = time.since(began);
        ClusterStatus second = collect();
        List<NodeView> nodes = second.nodes();
        Instant collected = time.instant();
        return new InspectionData(
                collected,
                version,
                origin,
                first.nodes(),
                nodes,
                second.duration(),
                between,
                clock,
                pools,
                readSites(second),
                readHosts(second, pools),
                askLeader(second, PolicyServiceGrpc.getGetPolicyMethod(), GetPolicyRequest.getDefaultInstance()));
    }

    /** Empty without a quorum, or if the leader doesn't respond. */
    private <Q, A> Optional<A> askLeader(ClusterStatus status, MethodDescriptor<Q, A> method, Q request) {
        return status.respondingAt(status.leaderId())
                .flatMap(leader -> cluster.callNode(leader, method, request).response());
    }

    /** Hosts only explain the findings of pools. Without a quorum no instance can check in, so all would seem down. */
    private List<Host> readHosts(ClusterStatus status, PoolReadResult pools) {
        boolean needsAttention =
                pools.pools().stream().anyMatch(pool -> PoolChecks.severityOf(pool) != Finding.Severity.OK);
        if (!needsAttention) {
            return List.of();
        }
        return askLeader(status, OverviewServiceGrpc.getListHostsMethod(), ListHostsRequest.getDefaultInstance())
                .map(ListHostsResponse::getHostsList)
                .orElse(List.of());
    }

    private ClusterStatus collect() {
        return ClusterStatus.collect(cluster).proveQuorum(cluster, cluster.timeout());
    }

    /** Asks the node that knows the most links first. The read is stale, because it matters most without a quorum. */
    private ListSitesResponse readSites(ClusterStatus status) {
        List<NodeView> nodes = status.nodes();
        if (nodes.stream().allMatch(node -> node.site().isEmpty())
                || QuorumStatus.of(nodes).unreadableReason().isPresent()) {
            return ListSitesResponse.getDefaultInstance();
        }
        ListSitesRequest request = ListSitesRequest.newBuilder()
                .setConsistency(Consistency.CONSISTENCY_STALE)
                .build();
        List<StatusResponse> bestFirst = nodes.stream()
                .filter(node -> !node.isOutsideCluster())
                .flatMap(node -> node.status().stream())
                .sorted(Comparator.comparing(
                                (StatusResponse own) -> own.getLeaderId().isEmpty())
                        .thenComparingInt(own -> -own.getLinksCount()))
                .toList();
        for (StatusResponse node : bestFirst) {
            Optional<ListSitesResponse> response = status.respondingAt(node.getNodeId())
                    .flatMap(endpoint -> cluster.callNode(endpoint, OverviewServiceGrpc.getListSitesMethod(), request)
                            .response());
            if (response.isPresent()) {
                return response.get();
            }
        }
        return ListSitesResponse.getDefaultInstance();
    }

    private PoolReadResult readPools(ClusterStatus status) {
        QuorumStatus quorum = QuorumStatus.of(status.nodes());
        if (quorum.unreadableReason().isPresent()) {
            return PoolReadResult.failed(quorum.unreadableReason().get());
        }
        List<String> nodes =
                quorum.hasQuorum() ? List.copyOf(status.endpointsByNode().keySet()) : List.of();
        NodeRead<PoolSelection> read = new FallbackReader(cluster, status, nodes, cluster.timeout(), () -> {})
                .scanPools(() -> new PoolSelection(maxPools));
        return read.response()
                .map(selection -> selection.result(read.isStale() ? read.node() : ""))
                .orElseGet(() -> PoolReadResult.failed(read.errors()));
    }
}
