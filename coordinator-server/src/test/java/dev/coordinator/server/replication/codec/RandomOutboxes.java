package dev.coordinator.server.replication.codec;

import dev.coordinator.lease.ChangeId;
import dev.coordinator.server.outbox.DeliveryProgress;
import dev.coordinator.server.outbox.DeliveryProgressUpdate;
import dev.coordinator.server.outbox.Outbox.Event;
import dev.coordinator.server.outbox.Outbox.OutboxSnapshot;
import dev.coordinator.server.outbox.Outbox.WebhookName;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Random outbox snapshots and delivery progress of every kind. */
record RandomOutboxes(RandomValues any, Random random) {

    OutboxSnapshot snapshot() {
        TreeMap<ChangeId, Event> events = new TreeMap<>();
        any.list(5, () -> new Event(eventId(), any.change(any.pool()))).forEach(event -> events.put(event.id(), event));
        return new OutboxSnapshot(progress(), List.copyOf(events.values()));
    }

    DeliveryProgressUpdate advance() {
        return new DeliveryProgressUpdate(progress(), new TreeSet<>(any.list(2, this::webhook)));
    }

    private SortedMap<WebhookName, DeliveryProgress> progress() {
        TreeMap<WebhookName, DeliveryProgress> deliveryProgress = new TreeMap<>();
        any.list(4, this::webhook)
                .forEach(name -> deliveryProgress.put(name, new DeliveryProgress(eventId(), eventId(), eventId())));
        return deliveryProgress;
    }

    private WebhookName webhook() {
        return new WebhookName("w" + random.nextInt(20));
    }

    private ChangeId eventId() {
        return random.nextInt(4) == 0 ? ChangeId.NONE : new ChangeId(any.positive(), random.nextInt(1_000));
    }
}
