package dev.coordinator.cli.doctor;

import dev.coordinator.v1.AccessRules;
import dev.coordinator.v1.StatusResponse;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks of who may call the nodes. A token that one node still accepts is not revoked. */
final class AccessChecks {

    private AccessChecks() {}

    static Stream<Finding> sameRules(InspectionData data) {
        List<StatusResponse> nodes = data.respondingMembers().toList();
        Map<String, List<StatusResponse>> byRules = nodes.stream()
                .collect(Collectors.groupingBy(
                        status -> status.getAccess().getDigest(), TreeMap::new, Collectors.toList()));
        if (byRules.size() < 2 || data.quorum().clusters().size() > 1) {
            return Stream.empty();
        }
        String details = byRules.values().stream()
                .map(same ->
                        same.stream().map(StatusResponse::getNodeId).sorted().collect(Collectors.joining(", ")) + ": "
                                + describe(same.getFirst().getAccess()))
                .sorted()
                .collect(Collectors.joining("; "));
        boolean isFromSetup =
                nodes.stream().allMatch(status -> status.getAccess().getSetupRevision() > 0);
        return Stream.of(Finding.warning(
                Finding.CLUSTER,
                "the nodes have different access rules, so a revoked token may still work on some: " + details,
                isFromSetup
                        ? "coordctl setup DIR --push, with the newest copy of the folder; on each node that refuses it:"
                                + " sudo coordinator-server install NODE.node --overwrite"
                        : "copy the right access file to every node; see docs/operate/access.md"));
    }

    private static String describe(AccessRules rules) {
        if (rules.getDigest().isEmpty()) {
            return "none";
        }
        return (rules.getSetupRevision() > 0 ? "revision " + rules.getSetupRevision() + ", " : "") + "digest "
                + rules.getDigest();
    }
}
