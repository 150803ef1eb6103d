package dev.coordinator.server.api.text;

import dev.coordinator.common.work.ReportedWork;
import dev.coordinator.lease.PoolView.InstanceView;
import dev.coordinator.server.api.work.WorkReports;
import dev.coordinator.v1.HostReport;
import dev.coordinator.v1.WorkKind;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Search for two kinds of work in one pool. An instance that names no kind is no evidence, because an older node drops it. */
final class MixedWork {

    private MixedWork() {}

    /** Returns which hosts have which work. */
    static Optional<String> among(List<InstanceView> hosts) {
        Map<WorkKind, String> examples = new EnumMap<>(WorkKind.class);
        for (InstanceView host : hosts) {
            HostReport report = WorkReports.hostOf(host.attributes());
            if (report.getUndeclaredList().contains(ReportedWork.MIXED_WORK)) {
                return Optional.of(host.id() + " has two units in it, and one has replaced the other");
            }
            String kind = report.getKind().name().replace("WORK_KIND_", "").toLowerCase(Locale.ROOT);
            examples.putIfAbsent(report.getKind(), host.id() + " has a " + kind);
        }
        examples.remove(WorkKind.WORK_KIND_UNSPECIFIED);
        return examples.size() < 2 ? Optional.empty() : Optional.of(String.join(", and ", examples.values()));
    }
}
