package dev.coordinator.server.replication.codec;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.ChangeId;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import dev.coordinator.lease.StateSnapshot;
import dev.coordinator.server.cluster.RosterHistory;
import dev.coordinator.server.outbox.DeliveryProgress;
import dev.coordinator.server.outbox.DeliveryProgressUpdate;
import dev.coordinator.server.outbox.Outbox.Event;
import dev.coordinator.server.outbox.Outbox.OutboxSnapshot;
import dev.coordinator.server.outbox.Outbox.WebhookName;
import dev.coordinator.server.replication.codec.SnapshotCodec.ReplicaSnapshot;
import dev.coordinator.server.signing.KeyRing;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Fixed values of webhook progress, whose encoded bytes are committed as golden files. */
final class FixedOutbox {

    private FixedOutbox() {}

    /** A new webhook, one with progress, and one that is forgotten. */
    static LogEntry progressOfWebhooks() {
        return new LogEntry(
                new EntryTimestamp(new ClusterTime(7_000), FixedValues.WALL + 7),
                List.of(),
                Optional.empty(),
                new DeliveryProgressUpdate(progress(), new TreeSet<>(List.of(new WebhookName("old")))),
                Optional.empty());
    }

    /** A state with nothing but webhooks and undelivered events. */
    static ReplicaSnapshot undelivered() {
        StateSnapshot empty = FixedValues.nothing();
        Change granted = new Change(
                FixedValues.POOL,
                ChangeKind.GRANTED,
                FixedValues.TRIGGER,
                Optional.of(FixedValues.A),
                Optional.of(FixedValues.B),
                8,
                FixedValues.WALL + 1,
                1_500,
                0,
                0,
                List.of(),
                Optional.empty());
        Change vacated = new Change(
                FixedValues.POOL,
                ChangeKind.VACATED,
                FixedValues.PLAIN_TRIGGER,
                Optional.of(FixedValues.A),
                Optional.empty(),
                7,
                FixedValues.WALL,
                List.of());
        return new ReplicaSnapshot(
                empty,
                RosterHistory.NONE,
                new OutboxSnapshot(
                        progress(),
                        List.of(new Event(new ChangeId(300, 0), vacated), new Event(new ChangeId(300, 1), granted))),
                KeyRing.NONE);
    }

    private static SortedMap<WebhookName, DeliveryProgress> progress() {
        TreeMap<WebhookName, DeliveryProgress> deliveryProgress = new TreeMap<>();
        deliveryProgress.put(new WebhookName("new"), DeliveryProgress.NONE);
        deliveryProgress.put(
                new WebhookName("pager"),
                new DeliveryProgress(new ChangeId(300, 1), new ChangeId(200, 3), new ChangeId(100, 0)));
        return deliveryProgress;
    }
}
