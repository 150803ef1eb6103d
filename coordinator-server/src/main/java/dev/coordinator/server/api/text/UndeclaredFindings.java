package dev.coordinator.server.api.text;

import dev.coordinator.common.work.GroupLabels;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.PoolView;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/** The finding about installations that keep running although {@code coordctl install} would refuse them now. */
final class UndeclaredFindings {
    private static final int MAX_HOSTS = 8;

    private UndeclaredFindings() {}

    /** The view has the labels of the primary, and of the hosts of a group. */
    static void check(PoolView pool, FindingList found) {
        Map<InstanceId, Map<String, String>> labels = new LinkedHashMap<>();
        pool.primary().ifPresent(primary -> labels.put(primary.instance(), primary.labels()));
        pool.groupHosts().forEach(host -> labels.put(host.id(), host.labels()));
        String text = labels.entrySet().stream()
                .filter(host -> !host.getValue()
                        .getOrDefault(GroupLabels.UNDECLARED, "")
                        .isEmpty())
                .limit(MAX_HOSTS)
                .map(host -> "on " + host.getKey() + ": " + host.getValue().get(GroupLabels.UNDECLARED))
                .collect(Collectors.joining("; "));
        if (!text.isEmpty()) {
            found.problem(
                    PoolCheck.UNDECLARED,
                    "work can run twice or lose its data, and that is not declared; " + text,
                    "run coordctl install again on each host; it changes nothing, and names the safe alternative and the value for --accept");
        }
    }
}
