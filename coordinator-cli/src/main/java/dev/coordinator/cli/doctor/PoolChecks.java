package dev.coordinator.cli.doctor;

import dev.coordinator.cli.doctor.DoctorReport.CheckFinding;
import dev.coordinator.cli.doctor.InspectionData.PoolReadResult;
import dev.coordinator.cli.text.Formats;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolState;
import dev.coordinator.v1.Severity;
import java.util.Comparator;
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
        String some = reading.truncated() ? "the first " : "";
        Finding read = reading.staleSource().isEmpty()
                ? Finding.ok(Finding.POOLS, some + Formats.count(reading.pools().size(), "pool") + " checked")
                : Finding.warning(
                        Finding.POOLS,
                        some + Formats.count(reading.pools().size(), "pool")
                                + " checked with possibly outdated data from "
                                + reading.staleSource() + ", because there is no quorum",
                        "repair the cluster first, then run coordctl doctor again");
        return Stream.of(read);
    }

    /** The most urgent first. */
    static Stream<CheckFinding> findings(InspectionData data) {
        Stream<CheckFinding> ofOldNodes = data.pools().pools().stream()
                .filter(pool -> pool.getFindingsCount() == 0 && pool.getState() != PoolState.POOL_STATE_HELD)
                .map(pool -> new CheckFinding("primary", ofState(pool)));
        Stream<CheckFinding> found = data.pools().pools().stream()
                .flatMap(pool -> pool.getFindingsList().stream().map(finding -> new PoolFinding(pool, finding)))
                .filter(each -> each.finding().getSeverity() != Severity.SEVERITY_INFO)
                // Old data doesn't show whether a check-in is overdue.
                .filter(each -> data.pools().staleSource().isEmpty()
                        || !each.finding().getCheck().equals("renewal"))
                .sorted(Comparator.comparingInt(each -> each.finding().getRank()))
                .map(PoolFinding::toCheckFinding);
        return Stream.concat(ofOldNodes, found);
    }

    private static Finding ofState(Pool pool) {
        String where = Finding.pool(pool);
        String explain = "coordctl explain " + pool.getName();
        return pool.getState() == PoolState.POOL_STATE_VACANT && pool.getInstances() > 0
                ? Finding.problem(where, "has no primary", explain)
                : Finding.warning(where, "its state is " + Formats.fromEnum(pool.getState()), explain);
    }

    private record PoolFinding(Pool pool, dev.coordinator.v1.Finding finding) {

        CheckFinding toCheckFinding() {
            return new CheckFinding(finding.getCheck(), Finding.of(Finding.pool(pool), finding));
        }
    }
}
