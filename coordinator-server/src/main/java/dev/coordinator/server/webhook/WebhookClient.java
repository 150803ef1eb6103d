package dev.coordinator.server.webhook;

import dev.coordinator.lease.ChangeId;
import dev.coordinator.server.outbox.Outbox.Event;
import dev.coordinator.server.outbox.Outbox.WebhookName;
import dev.coordinator.server.webhook.WebhookTransport.DeliveryResult;
import dev.coordinator.server.webhook.WebhookTransport.WebhookMessage;
import dev.coordinator.server.webhook.Webhooks.DeliveryMetrics;
import dev.coordinator.server.webhook.Webhooks.PayloadWriter;
import dev.coordinator.time.Time;
import java.util.function.Consumer;

/**
 * Client for one receiver: creates messages, sends them, and records metrics.
 *
 * @param clusterId begins every message id, which makes the ids unique across clusters and receivers
 */
public record WebhookClient(
        String clusterId,
        WebhookName webhook,
        PayloadWriter bodies,
        WebhookTransport webhookTransport,
        DeliveryMetrics metrics,
        Time time) {

    WebhookMessage event(Event event) {
        String id = clusterId + "-" + webhook + "-" + event.id();
        return new WebhookMessage(id, bodies.event(webhook, id, event));
    }

    WebhookMessage missed(ChangeId upTo) {
        String id = clusterId + "-" + webhook + "-" + upTo + "-missed";
        return new WebhookMessage(id, bodies.missed(webhook, id, upTo));
    }

    void send(WebhookMessage message, Consumer<DeliveryResult> callback) {
        long began = time.nanoTime();
        webhookTransport.send(message, result -> {
            metrics.attemptEnded(webhook, result.verdict(), time.nanoTime() - began);
            callback.accept(result);
        });
    }
}
