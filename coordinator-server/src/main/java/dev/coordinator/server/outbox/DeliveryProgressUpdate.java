package dev.coordinator.server.outbox;

import dev.coordinator.server.outbox.Outbox.WebhookName;
import java.util.Collection;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Update of the delivery progress, which the leader appends to the log.
 *
 * @param deliveryProgress by webhook, in order of name; a new webhook starts with the events after this log entry
 * @param removed removed webhooks, in order of name
 */
public record DeliveryProgressUpdate(
        SortedMap<WebhookName, DeliveryProgress> deliveryProgress, SortedSet<WebhookName> removed) {

    public static final DeliveryProgressUpdate NONE = new DeliveryProgressUpdate(new TreeMap<>(), new TreeSet<>());

    public DeliveryProgressUpdate {
        deliveryProgress = Collections.unmodifiableSortedMap(new TreeMap<>(deliveryProgress));
        removed = Collections.unmodifiableSortedSet(new TreeSet<>((Collection<WebhookName>) removed));
    }

    public boolean isEmpty() {
        return deliveryProgress.isEmpty() && removed.isEmpty();
    }
}
