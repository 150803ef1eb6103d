package dev.coordinator.cli.doctor;

import dev.coordinator.cli.cluster.CertificateExpiry;
import dev.coordinator.cli.cluster.ClusterWarnings;
import dev.coordinator.cli.cluster.NodeView;
import dev.coordinator.cli.doctor.DoctorReport.CheckFinding;
import dev.coordinator.common.text.DurationText;
import dev.coordinator.common.text.TypicalLatency;
import dev.coordinator.v1.ListenerCertificate;
import dev.coordinator.v1.LogWrites;
import dev.coordinator.v1.Severity;
import dev.coordinator.v1.StatusResponse;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Checks of the nodes' hosts: their own findings, and comparisons with this host and each other. */
final class HostChecks {

    private HostChecks() {}

    /** The findings of the nodes, except those that doctor sees better from here. */
    static Stream<CheckFinding> findings(InspectionData data) {
        return data.later().stream()
                .flatMap(NodeView::findings)
                .distinct()
                .filter(finding -> !isCheckedHere(finding, data))
                .map(finding -> new CheckFinding(
                        finding.getCheck(),
                        Finding.of(finding.getNodeId().isEmpty() ? Finding.CLUSTER : finding.getNodeId(), finding)));
    }

    private static boolean isCheckedHere(dev.coordinator.v1.Finding finding, InspectionData data) {
        return switch (finding.getCheck()) {
            case "quorum" -> finding.getSeverity() == Severity.SEVERITY_PROBLEM;
            case "reachability" ->
                data.respondingNodes().noneMatch(status -> status.getNodeId().equals(finding.getNodeId()));
            case "lag" -> NodeChecks.lag(data).anyMatch(own -> own.subject().equals(finding.getNodeId()));
            default -> false;
        };
    }

    /** The slowest disk, if none is slow. It is shown by the figure that its node has judged. */
    static Stream<Finding> diskLatency(InspectionData data) {
        if (has(data, "disk-latency")) {
            return Stream.empty();
        }
        return data
                .respondingNodes()
                .filter(status -> status.getLogWrites().getCount() > 0)
                .max(Comparator.comparingLong(status -> latencyOf(status).micros()))
                .map(HostChecks::describeSlowestDisk)
                .stream();
    }

    private static TypicalLatency latencyOf(StatusResponse node) {
        LogWrites writes = node.getLogWrites();
        return TypicalLatency.of(writes.getCount(), writes.getMedianUs(), writes.getP99Us());
    }

    private static Finding describeSlowestDisk(StatusResponse node) {
        TypicalLatency latency = latencyOf(node);
        return Finding.ok(
                Finding.CLUSTER,
                latency.statistic() + " disk write latency in the last minute: "
                        + DurationText.ofMicros(latency.micros()) + " on the slowest node, " + node.getNodeId());
    }

    /** The first certificate to expire, if no node has reported one. */
    static Stream<Finding> expiry(InspectionData data) {
        List<ListenerCertificate> all = data.respondingNodes()
                .flatMap(status -> status.getCertificatesList().stream())
                .toList();
        if (all.isEmpty() || has(data, "certificates")) {
            return Stream.empty();
        }
        Instant first = Instant.ofEpochMilli(
                all.stream().mapToLong(CertificateExpiry::endMillis).min().orElseThrow());
        if (all.stream()
                .anyMatch(each -> CertificateExpiry.isDue(each, data.time().toEpochMilli()))) {
            return Stream.of(Finding.warning(
                    Finding.CLUSTER, "the first certificate expires at " + first, "coordctl cluster status"));
        }
        return Stream.of(Finding.ok(
                Finding.CLUSTER,
                first.isAfter(data.time().plus(CertificateExpiry.MAX_WARNING))
                        ? "no certificate expires within 30 days"
                        : "no certificate is late for its renewal; the first ends at " + first));
    }

    private static boolean has(InspectionData data, String check) {
        return findings(data).anyMatch(entry -> entry.check().equals(check));
    }

    /** Leases don't depend on wall clocks, but histories and scheduled switchovers do. */
    static Stream<Finding> wallClocks(InspectionData data) {
        return data.respondingNodes()
                .flatMap(status ->
                        ClusterWarnings.clockSkew(status, data.time().toEpochMilli(), data.laterAge()).stream()
                                .map(skew -> Finding.warning(
                                        status.getNodeId(),
                                        "its " + skew,
                                        "on its machine and on this one run: timedatectl")));
    }

    /** Nodes that the cluster has lost, or doesn't know. */
    static Stream<Finding> membership(InspectionData data) {
        return data.later().stream().flatMap(node -> {
            String id = node.nodeId();
            if (node.hasLostData()) {
                return Stream.of(Finding.problem(
                        id,
                        "is a voter but has lost its data",
                        "coordctl cluster replace " + id + " " + id + " --api HOST:PORT --raft HOST:PORT"));
            }
            boolean isWaiting =
                    node.status().filter(StatusResponse::getWaitingToBeAdded).isPresent();
            return node.isOutsideCluster() && !isWaiting
                    ? Stream.of(Finding.warning(
                            id,
                            "is running, but was removed from the cluster or never added",
                            "stop its process, and remove " + node.apiAddress() + " from the endpoints of clients"))
                    : Stream.empty();
        });
    }
}
