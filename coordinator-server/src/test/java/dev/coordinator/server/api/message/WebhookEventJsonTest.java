package dev.coordinator.server.api.message;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Change.Trigger;
import dev.coordinator.lease.ChangeId;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.Requester;
import dev.coordinator.server.outbox.Outbox.Event;
import dev.coordinator.server.outbox.Outbox.WebhookName;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Bodies of webhooks for chats. */
final class WebhookEventJsonTest {

    private static final ChangeId ID = new ChangeId(7, 0);
    private static final Event PAUSE = new Event(
            ID,
            new Change(
                    new PoolName("eu/shop"),
                    ChangeKind.PAUSED,
                    new Trigger(ChangeCause.NONE, new Requester("ops", "<!channel> & more"), 0),
                    Optional.empty(),
                    Optional.empty(),
                    0,
                    0,
                    List.of()));

    private final WebhookEventJson bodies = new WebhookEventJson("c1", Set.of("chat"));

    @Test
    void eventHasATextWithItsPoolAndWithoutMarkup() {
        JsonObject body = parse(bodies.event(new WebhookName("pager"), "id", PAUSE));

        assertThat(body.keySet()).contains("type", "change");
        assertThat(body.get("text").getAsString()).startsWith("eu/shop: ").contains("&lt;!channel&gt; &amp; more");
    }

    @Test
    void slackFormatHasNothingButTheText() {
        WebhookName chat = new WebhookName("chat");

        assertThat(parse(bodies.event(chat, "id", PAUSE)).keySet()).containsExactly("text");
        assertThat(bodies.missed(chat, "id", ID))
                .isEqualTo("{\"text\":\"Some events of the cluster c1 were not delivered.\"}");
    }

    private static JsonObject parse(String body) {
        return JsonParser.parseString(body).getAsJsonObject();
    }
}
