package dev.coordinator.server.api.text;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.server.outbox.Outbox.WebhookName;
import dev.coordinator.server.webhook.Webhooks.WebhookStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What {@code doctor} shows about webhooks. */
final class OutboundFindingsTest {

    @Test
    void failingWebhookIsAProblemOnceItsEventsAreLateOrDropped() {
        List<WebhookStatus> webhooks = List.of(
                status("healthy", 3, 0, Optional.empty()),
                status("restarting", 1, 2, Optional.of("cannot connect")),
                status("down", 5, 60, Optional.of("status 503")),
                status("rejecting", 0, 0, Optional.of("status 400")));

        assertThat(OutboundFindings.of("n1", webhooks, Optional.empty()))
                .extracting(finding -> finding.getSeverity() + " " + finding.getText())
                .containsExactly(
                        "SEVERITY_WARNING can't deliver to the webhook restarting: cannot connect; waiting events: 1",
                        "SEVERITY_PROBLEM can't deliver to the webhook down: status 503; waiting events: 5",
                        "SEVERITY_PROBLEM can't deliver to the webhook rejecting: status 400; events were dropped");
    }

    @Test
    void filesThatWereNotReloadedAreAWarning() {
        WebhookStatus status = new WebhookStatus(
                new WebhookName("pager"),
                0,
                0,
                false,
                Optional.empty(),
                Optional.of("webhook pager: s does not exist"));

        assertThat(OutboundFindings.of("n1", List.of(status), Optional.empty()))
                .extracting(finding -> finding.getSeverity() + " " + finding.getText())
                .containsExactly("SEVERITY_WARNING could not load the changed files of a webhook and still uses the"
                        + " previous ones: webhook pager: s does not exist");
    }

    private static WebhookStatus status(String name, int queued, int seconds, Optional<String> failure) {
        return new WebhookStatus(
                new WebhookName(name), queued, Duration.ofSeconds(seconds).toNanos(), false, failure);
    }
}
