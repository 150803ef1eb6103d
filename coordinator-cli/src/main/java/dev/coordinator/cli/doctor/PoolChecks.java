package dev.coordinator.cli.doctor;

import dev.coordinator.cli.cluster.NodeView;
import dev.coordinator.cli.doctor.DoctorReport.CheckFinding;
import dev.coordinator.cli.doctor.InspectionData.PoolReadResult;
import dev.coordinator.command.text.Formats;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.Severity;
import dev.coordinator.v1.StatusResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Checks of the pools: the nodes' own findings, as far as they need attention. */
final class PoolChecks {

    private PoolChecks() {}

    static Stream<Finding> readability(InspectionData data) {
        PoolReadResult reading = data.pools();
        if (!reading.error().isEmpty()) {
            return data.quorum().responding() == 0
                    ? Stream.empty()
                    : Stream.of(Finding.problem(
                            Finding.POOLS, "can't be read: " + reading.error(), "coordctl pools --stale"));
        }
        String checked = Formats.count(reading.checked(), "pool") + " checked";
        List<Finding> gaps = new ArrayList<>();
        if (!reading.staleSource().isEmpty()) {
            gaps.add(Finding.warning(
                    Finding.POOLS,
                    checked + " with possibly outdated data from " + reading.staleSource()
                            + ", because there is no quorum",
                    "repair the cluster first, then run coordctl doctor again"));
        }
        long existing = fewestPools(data);
        if (existing > reading.checked()) {
            gaps.add(Finding.warning(
                    Finding.POOLS,
                    checked + ", but the cluster has " + existing,
                    "to check all, use a credential that may read all pools"));
        }
        if (reading.unlisted() > 0) {
            gaps.add(Finding.warning(
                    Finding.POOLS,
                    checked + "; too many need attention, so " + reading.unlisted() + " of them are not listed",
                    "coordctl pools"));
        }
        return gaps.isEmpty() ? Stream.of(Finding.ok(Finding.POOLS, checked)) : gaps.stream();
    }

    /** The lowest number that a node has reported, because pools may be created or deleted during the check. */
    private static long fewestPools(InspectionData data) {
        return Stream.concat(data.earlier().stream(), data.later().stream())
                .filter(NodeView::countsForQuorum)
                .flatMap(node -> node.status().stream())
                .mapToLong(StatusResponse::getPools)
                .min()
                .orElse(0);
    }

    /** Hosts that have fallen silent. One of them can explain the findings of many pools. */
    static Stream<Finding> hostsDown(InspectionData data) {
        return data.hosts().stream()
                .filter(host -> host.getLive() == 0 && host.getLost() > 0 && !host.getReportsCrashes())
                .map(host -> Finding.warning(
                        "host " + host.getName(),
                        "is down or can't reach the cluster: " + Formats.count(host.getLost(), "instance")
                                + " lost, and none checks in",
                        "check the host and its network; to see the effects: coordctl history --host "
                                + host.getName()));
    }

    /** That of its worst finding. */
    static Finding.Severity severityOf(Pool pool) {
        return findings(List.of(pool), false)
                .map(entry -> entry.finding().severity())
                .min(Comparator.naturalOrder())
                .orElse(Finding.Severity.OK);
    }

    /** The most urgent first. */
    static Stream<CheckFinding> findings(InspectionData data) {
        return findings(data.pools().pools(), !data.pools().staleSource().isEmpty());
    }

    private static Stream<CheckFinding> findings(List<Pool> pools, boolean isStale) {
        return pools.stream()
                .flatMap(pool -> pool.getFindingsList().stream().map(finding -> new PoolFinding(pool, finding)))
                .filter(each -> each.finding().getSeverity() != Severity.SEVERITY_INFO)
                // Old data doesn't show whether a check-in is overdue.
                .filter(each -> !isStale || !each.finding().getCheck().equals("renewal"))
                .sorted(Comparator.comparingInt(each -> each.finding().getRank()))
                .map(PoolFinding::toCheckFinding);
    }

    private record PoolFinding(Pool pool, dev.coordinator.v1.Finding finding) {

        CheckFinding toCheckFinding() {
            return new CheckFinding(finding.getCheck(), Finding.of(Finding.pool(pool), finding), finding.getParts());
        }
    }
}
