package dev.coordinator.server.node.runtime;

import dev.coordinator.server.api.ApiServer.ApiServerLoad;
import dev.coordinator.server.api.cluster.ClusterContext.LocalNode;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.RosterHolder;
import dev.coordinator.server.metrics.MetricsRegistry.NodeStatus;
import dev.coordinator.server.tls.CertificateEnd;
import dev.coordinator.server.tls.ListenerTls.CertificateStatus;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Collector of this node's status for its metrics. Thread-safe; never blocks. */
record NodeStatusCollector(NodeId self, LocalNode node, RosterHolder rosterHolder, Supplier<ApiServerLoad> load)
        implements Supplier<NodeStatus> {

    private static final double NANOS_PER_SECOND = 1e9;

    @Override
    public NodeStatus get() {
        ApiServerLoad open = load.get();
        List<CertificateStatus> certificates = node.certificates();
        return new NodeStatus(
                node.disk().freeBytes(),
                node.disk().totalBytes(),
                node.logWrites().max().toNanos() / NANOS_PER_SECOND,
                reachableVoters(),
                earliestSeconds(certificates, CertificateEnd::notAfter),
                earliestSeconds(certificates, CertificateEnd::warnFrom),
                certificates.stream()
                        .collect(Collectors.toMap(
                                CertificateStatus::listener,
                                status -> status.failure().isPresent())),
                open.sessions(),
                open.watches(),
                open.waitingCheckIns(),
                Map.of("grpc", open.connections(), "http", open.httpConnections()),
                open.heldBytes());
    }

    private Map<String, Boolean> reachableVoters() {
        Optional<Set<NodeId>> reachable = node.reachableVoters();
        Map<String, Boolean> voters = new HashMap<>();
        if (reachable.isPresent()) {
            for (NodeId voter : rosterHolder.current().members().keySet()) {
                if (!voter.equals(self)) {
                    voters.put(voter.value(), reachable.get().contains(voter));
                }
            }
        }
        return voters;
    }

    private static Map<String, Long> earliestSeconds(
            List<CertificateStatus> certificates, Function<CertificateEnd, Instant> time) {
        return certificates.stream()
                .collect(Collectors.toMap(
                        CertificateStatus::listener,
                        status -> status.earliest(time).getEpochSecond()));
    }
}
