package dev.coordinator.server.api;

import dev.coordinator.gateway.http.GatewayJson;
import dev.coordinator.lease.Change;
import dev.coordinator.lease.ChangeId;
import dev.coordinator.server.outbox.Outbox.Event;
import dev.coordinator.server.outbox.Outbox.WebhookName;
import dev.coordinator.server.webhook.Webhooks.PayloadWriter;
import dev.coordinator.v1.Missed;
import dev.coordinator.v1.WebhookEvent;
import java.util.Locale;

/** Builds the JSON of webhook events, in the same format as responses of the API. */
public final class WebhookEventJson implements PayloadWriter {

    private final String clusterId;

    /** @param clusterId id of this cluster */
    public WebhookEventJson(String clusterId) {
        this.clusterId = clusterId;
    }

    @Override
    public String event(WebhookName webhook, String id, Event event) {
        Change change = event.change();
        dev.coordinator.v1.Change message = PoolProtoMapper.change(event.id().index(), change);
        return GatewayJson.print(envelope(webhook, id)
                .setType("pool." + change.kind().name().toLowerCase(Locale.ROOT))
                .setTimestamp(message.getTime())
                .setChange(message)
                .build());
    }

    @Override
    public String missed(WebhookName webhook, String id, ChangeId upTo) {
        return GatewayJson.print(envelope(webhook, id)
                .setType("missed")
                .setMissed(Missed.newBuilder().setUpToLogIndex(upTo.index()))
                .build());
    }

    private WebhookEvent.Builder envelope(WebhookName webhook, String id) {
        return WebhookEvent.newBuilder().setId(id).setClusterId(clusterId).setWebhook(webhook.value());
    }
}
