package dev.coordinator.server.api.text;

import dev.coordinator.server.auth.AccessControl;
import dev.coordinator.server.webhook.Webhooks.WebhookStatus;
import dev.coordinator.v1.Finding;
import dev.coordinator.v1.Severity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Findings about the services that a node works with: receivers of webhooks, and issuers of tokens. */
public final class OutboundFindings {

    /** A receiver that fails for a shorter time may only be restarting. */
    private static final long PROBLEM_AFTER_NANOS = Duration.ofMinutes(1).toNanos();

    private OutboundFindings() {}

    /** Returns the findings of this node. Only the leader has any about deliveries. */
    public static List<Finding> of(String node, List<WebhookStatus> webhooks, Optional<AccessControl> access) {
        List<Finding> found = new ArrayList<>();
        for (WebhookStatus webhook : webhooks) {
            webhook.failure().ifPresent(why -> found.add(webhook(node, webhook, why)));
            webhook.reloadFailure().ifPresent(why -> found.add(webhookFiles(node, why)));
        }
        access.ifPresent(control -> {
            control.keySetFailures()
                    .forEach(text -> found.add(access(node, text, "check `keys` of that issuer in the access file")));
            control.leftOutKeys()
                    .forEach(text -> found.add(
                            access(node, text, "let the issuer sign with another key; see docs/operate/access.md")));
            control.deadGrants()
                    .forEach(text ->
                            found.add(access(node, "in its access file, " + text, "correct or remove the grant")));
        });
        return List.copyOf(found);
    }

    /** A failure without waiting events means that the latest one was dropped. */
    private static Finding webhook(String node, WebhookStatus webhook, String why) {
        boolean dropsEvents = webhook.queued() == 0;
        boolean isProblem = dropsEvents || webhook.oldestNanos() >= PROBLEM_AFTER_NANOS;
        return NodeFindings.finding(
                NodeFindings.severity(isProblem),
                "webhooks",
                node,
                "can't deliver to the webhook " + webhook.webhook() + ": " + why
                        + (dropsEvents ? "; events were dropped" : "; waiting events: " + webhook.queued()),
                "check the receiver, and the webhook's settings; see docs/guide/webhooks.md");
    }

    private static Finding webhookFiles(String node, String why) {
        return NodeFindings.finding(
                Severity.SEVERITY_WARNING,
                "webhooks",
                node,
                "could not load the changed files of a webhook and still uses the previous ones: " + why,
                NodeFindings.RELOADED);
    }

    private static Finding access(String node, String text, String remedy) {
        return NodeFindings.finding(Severity.SEVERITY_WARNING, "access", node, text, remedy);
    }
}
