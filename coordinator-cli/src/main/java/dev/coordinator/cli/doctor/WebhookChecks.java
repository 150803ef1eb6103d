package dev.coordinator.cli.doctor;

import dev.coordinator.v1.StatusResponse;
import java.util.List;
import java.util.stream.Stream;

/** Comparison of the nodes' webhooks. Each node has its own list, and only that of the leader counts. */
final class WebhookChecks {

    private WebhookChecks() {}

    static Stream<Finding> sameWebhooks(InspectionData data) {
        return data.quorum().clusters().size() > 1
                ? Stream.empty()
                : compare(data.respondingMembers().toList());
    }

    static Stream<Finding> compare(List<StatusResponse> nodes) {
        return nodes.stream()
                .flatMap(node -> node.getWebhooks().getNamesList().stream())
                .distinct()
                .flatMap(name -> nodes.stream()
                        .filter(node -> !node.getWebhooks().getNamesList().contains(name))
                        .map(node -> Finding.warning(
                                node.getNodeId(),
                                "lacks the webhook " + name + ", which gets no events while this node is the leader",
                                "copy its configuration and secrets from another node; see docs/guide/webhooks.md")));
    }
}
