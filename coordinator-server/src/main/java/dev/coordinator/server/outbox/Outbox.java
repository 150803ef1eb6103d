package dev.coordinator.server.outbox;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.ChangeId;
import dev.coordinator.lease.StateBudget;
import dev.coordinator.lease.StateSize;
import dev.coordinator.time.Time;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Replicated queue of the changes that were not yet delivered to all webhooks, with the progress of each webhook.
 *
 * <p>Updated by the thread that applies the log, in log order. The same on every node, except for the times when events
 * arrived. Contains at most {@value #MAX_EVENTS} events and {@value #MAX_WEBHOOKS} webhooks. If there are more
 * events, or they need more than an eighth of the budget of the state, the oldest are dropped, and count as missed for the webhooks that did not receive them. Thread-safe; no
 * method holds the lock for longer than it takes to copy a list.
 */
public final class Outbox {

    /** Maximum number of queued events. Affects the replicated state (S8): another number needs a new format. */
    public static final int MAX_EVENTS = 16_384;

    /** Maximum number of webhooks; further ones are ignored. Affects the replicated state too. */
    public static final int MAX_WEBHOOKS = 64;

    private final Time time;
    private final NavigableMap<ChangeId, QueuedEvent> events = new TreeMap<>();
    private final NavigableMap<WebhookName, DeliveryProgress> webhooks = new TreeMap<>();
    private long bytes;
    private volatile Runnable newEventListener = () -> {};

    public Outbox(Time time) {
        this.time = time;
    }

    /** Sets the listener for new events. It is called on the thread that applies the log, and must not block. */
    public void setListener(Runnable listener) {
        newEventListener = listener;
    }

    /** Processes an applied log entry: its changes and its update of the progress. */
    public void applied(long logIndex, List<Change> changes, DeliveryProgressUpdate deliveryProgressUpdate) {
        boolean filled;
        synchronized (this) {
            filled = add(logIndex, changes);
            advance(logIndex, deliveryProgressUpdate);
        }
        if (filled) {
            newEventListener.run();
        }
    }

    /** Drops the oldest events that don't fit beside a state with this budget. Affects the replicated state too. */
    public synchronized void limitTo(StateBudget budget) {
        while (budget.isSet() && bytes > budget.bytes() / 8) {
            dropOldest();
        }
    }

    /** Replaces the state by that of a snapshot. */
    public synchronized void restore(OutboxSnapshot snapshot) {
        long now = time.nanoTime();
        events.clear();
        bytes = 0;
        webhooks.clear();
        webhooks.putAll(snapshot.webhooks());
        snapshot.events().forEach(event -> put(event, now));
    }

    public synchronized OutboxSnapshot snapshot() {
        return webhooks.isEmpty()
                ? OutboxSnapshot.NONE
                : new OutboxSnapshot(
                        webhooks,
                        events.values().stream().map(QueuedEvent::event).toList());
    }

    /** Progress of a webhook; empty if the log does not contain the webhook yet. */
    public synchronized Optional<DeliveryProgress> progress(WebhookName name) {
        return Optional.ofNullable(webhooks.get(name));
    }

    /** Webhooks that the log contains. */
    public synchronized SortedSet<WebhookName> webhooks() {
        return new TreeSet<>(webhooks.keySet());
    }

    /** First events from {@code from} on, in order. */
    public synchronized List<QueuedEvent> events(ChangeId from, int max) {
        return events.tailMap(from, true).values().stream().limit(max).toList();
    }

    private boolean add(long logIndex, List<Change> changes) {
        if (webhooks.isEmpty() || changes.isEmpty()) {
            return false;
        }
        long now = time.nanoTime();
        int ordinal = 0;
        for (Change change : changes) {
            ChangeId id = new ChangeId(logIndex, ordinal++);
            put(new Event(id, change), now);
        }
        while (events.size() > MAX_EVENTS) {
            dropOldest();
        }
        return true;
    }

    private void put(Event event, long nanos) {
        events.put(event.id(), new QueuedEvent(event, nanos));
        bytes += sizeOf(event);
    }

    private void dropOldest() {
        Event oldest = events.pollFirstEntry().getValue().event();
        bytes -= sizeOf(oldest);
        webhooks.replaceAll((name, deliveryProgress) -> deliveryProgress.withDropped(oldest.id()));
    }

    private void removeAll(Map<ChangeId, QueuedEvent> delivered) {
        delivered.values().forEach(queued -> bytes -= sizeOf(queued.event()));
        delivered.clear();
    }

    private static long sizeOf(Event event) {
        return StateSize.of(event.change()) + event.change().pool().value().length();
    }

    private void advance(long logIndex, DeliveryProgressUpdate deliveryProgressUpdate) {
        if (deliveryProgressUpdate.isEmpty()) {
            return;
        }
        deliveryProgressUpdate.removed().forEach(webhooks::remove);
        deliveryProgressUpdate.deliveryProgress().forEach((name, deliveryProgress) -> {
            if (webhooks.containsKey(name)) {
                webhooks.merge(name, deliveryProgress, DeliveryProgress::max);
            } else if (webhooks.size() < MAX_WEBHOOKS) {
                webhooks.put(name, DeliveryProgress.from(logIndex));
            }
        });
        List<ChangeId> needed = new ArrayList<>();
        webhooks.values().forEach(deliveryProgress -> needed.add(deliveryProgress.next()));
        needed.stream()
                .min(ChangeId::compareTo)
                .ifPresentOrElse(first -> removeAll(events.headMap(first, false)), () -> removeAll(events));
    }

    /**
     * Event in the outbox, with the time when this node received it.
     *
     * @param nanos by the monotonic clock of this node; not replicated
     */
    public record QueuedEvent(Event event, long nanos) {}

    /** Change that must be delivered to webhooks. */
    public record Event(ChangeId id, Change change) {}

    /** Immutable snapshot of an outbox: webhooks in order of name, events in log order. */
    public record OutboxSnapshot(SortedMap<WebhookName, DeliveryProgress> webhooks, List<Event> events) {

        /** Outbox of a cluster that never had a webhook. */
        public static final OutboxSnapshot NONE = new OutboxSnapshot(new TreeMap<>(), List.of());

        public OutboxSnapshot {
            webhooks = Collections.unmodifiableSortedMap(new TreeMap<>(webhooks));
            events = List.copyOf(events);
        }
    }

    /**
     * Name of a webhook, from the configuration of the nodes.
     *
     * @param value 1 to 64 characters of {@code [A-Za-z0-9_-]}
     */
    public record WebhookName(String value) implements Comparable<WebhookName> {

        private static final Pattern SHAPE = Pattern.compile("[A-Za-z0-9_-]{1,64}");

        public WebhookName {
            if (!SHAPE.matcher(value).matches()) {
                throw new IllegalArgumentException(
                        "a webhook's name has 1 to 64 characters of [A-Za-z0-9_-], not \"" + value + "\"");
            }
        }

        @Override
        public int compareTo(WebhookName other) {
            return value.compareTo(other.value);
        }

        @Override
        public String toString() {
            return value;
        }
    }
}
