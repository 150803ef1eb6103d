package dev.coordinator.server.api.message;

import com.google.common.escape.Escaper;
import com.google.common.escape.Escapers;
import com.google.gson.JsonObject;
import dev.coordinator.gateway.http.GatewayJson;
import dev.coordinator.lease.Change;
import dev.coordinator.lease.ChangeId;
import dev.coordinator.server.outbox.Outbox.Event;
import dev.coordinator.server.outbox.Outbox.WebhookName;
import dev.coordinator.server.webhook.Webhooks.PayloadWriter;
import dev.coordinator.v1.Missed;
import dev.coordinator.v1.WebhookEvent;
import java.util.Locale;
import java.util.Set;

/**
 * Builds the JSON of webhook events, in the same format as responses of the API.
 *
 * @param textOnly names of the webhooks that receive no field but {@code text}
 */
public record WebhookEventJson(String clusterId, Set<String> textOnly) implements PayloadWriter {

    private static final Escaper SLACK_ESCAPER = Escapers.builder()
            .addEscape('&', "&amp;")
            .addEscape('<', "&lt;")
            .addEscape('>', "&gt;")
            .build();

    public WebhookEventJson {
        textOnly = Set.copyOf(textOnly);
    }

    @Override
    public String event(WebhookName webhook, String id, Event event) {
        Change change = event.change();
        dev.coordinator.v1.Change message = PoolProtoMapper.change(event.id().index(), change);
        return print(envelope(webhook, id, message.getPool() + ": " + message.getText())
                .setType("pool." + change.kind().name().toLowerCase(Locale.ROOT))
                .setTimestamp(message.getTime())
                .setChange(message));
    }

    @Override
    public String missed(WebhookName webhook, String id, ChangeId upTo) {
        return print(envelope(webhook, id, "Some events of the cluster " + clusterId + " were not delivered.")
                .setType("missed")
                .setMissed(Missed.newBuilder().setUpToLogIndex(upTo.index())));
    }

    /** The text is escaped, so that an operator's comment can't become a link or a mention. */
    private WebhookEvent.Builder envelope(WebhookName webhook, String id, String text) {
        return WebhookEvent.newBuilder()
                .setId(id)
                .setClusterId(clusterId)
                .setWebhook(webhook.value())
                .setText(SLACK_ESCAPER.escape(text));
    }

    private String print(WebhookEvent.Builder event) {
        if (!textOnly.contains(event.getWebhook())) {
            return GatewayJson.print(event.build());
        }
        JsonObject body = new JsonObject();
        body.addProperty("text", event.getText());
        return body.toString();
    }
}
