package dev.coordinator.cli.doctor;

import dev.coordinator.cli.doctor.Finding.Severity;
import dev.coordinator.cli.doctor.InspectionData.PoolReadResult;
import dev.coordinator.v1.ListPoolsResponse;
import dev.coordinator.v1.Pool;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Selection from all pools of a cluster, which may be too many for the memory of coordctl. Each severity has its own
 * limit, so that healthy pools and warnings never displace a problem.
 */
final class PoolSelection implements Consumer<ListPoolsResponse> {

    private final int maxOfEachSeverity;
    private final List<Pool> selected = new ArrayList<>();
    private final Map<Severity, Integer> counts = new EnumMap<>(Severity.class);
    private int checked;
    private int unlisted;

    PoolSelection(int maxOfEachSeverity) {
        this.maxOfEachSeverity = maxOfEachSeverity;
    }

    @Override
    public void accept(ListPoolsResponse page) {
        page.getPoolsList().forEach(this::select);
    }

    private void select(Pool pool) {
        checked++;
        Severity severity = PoolChecks.severityOf(pool);
        if (counts.merge(severity, 1, Integer::sum) <= maxOfEachSeverity) {
            selected.add(pool);
        } else if (severity != Severity.OK) {
            unlisted++;
        }
    }

    PoolReadResult result(String staleSource) {
        return new PoolReadResult(selected, checked, unlisted, staleSource, "");
    }
}
