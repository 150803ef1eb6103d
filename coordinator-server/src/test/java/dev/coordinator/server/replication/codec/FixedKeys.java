package dev.coordinator.server.replication.codec;

import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import dev.coordinator.lease.StateSnapshot;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.RosterHistory;
import dev.coordinator.server.outbox.DeliveryProgressUpdate;
import dev.coordinator.server.outbox.Outbox.OutboxSnapshot;
import dev.coordinator.server.replication.codec.SnapshotCodec.ReplicaSnapshot;
import dev.coordinator.server.signing.KeyRing;
import dev.coordinator.server.signing.KeyRing.KeyUpdate;
import dev.coordinator.server.signing.KeyRing.ProposedKey;
import dev.coordinator.server.signing.KeyRing.PublishedKey;
import dev.coordinator.server.signing.KeyRing.VerificationKey;
import java.util.List;
import java.util.Optional;

/** Fixed values of fencing keys, whose encoded bytes are committed as golden files. */
final class FixedKeys {

    private static final ProposedKey FIRST =
            new ProposedKey(new NodeId("n1"), 0, new VerificationKey("A".repeat(43), "b".repeat(43)));
    private static final ProposedKey SECOND =
            new ProposedKey(new NodeId("n1"), 1, new VerificationKey("C".repeat(43), "-".repeat(43)));

    private FixedKeys() {}

    static LogEntry offer() {
        return update(new KeyUpdate.Proposed(SECOND));
    }

    static LogEntry rotation() {
        return update(new KeyUpdate.Rotation(true));
    }

    private static LogEntry update(KeyUpdate update) {
        return new LogEntry(
                new EntryTimestamp(new ClusterTime(8_000), FixedValues.WALL + 8),
                List.of(),
                Optional.empty(),
                DeliveryProgressUpdate.NONE,
                Optional.of(update));
    }

    /** One retired key, and its successor. */
    static ReplicaSnapshot ring() {
        StateSnapshot empty = FixedValues.nothing();
        KeyRing ring = new KeyRing(
                1,
                new ClusterTime(5_000),
                List.of(
                        new PublishedKey(FIRST, new ClusterTime(100), new ClusterTime(14_406_000)),
                        new PublishedKey(SECOND, new ClusterTime(6_000), ClusterTime.NEVER)));
        return new ReplicaSnapshot(empty, RosterHistory.NONE, OutboxSnapshot.NONE, ring);
    }
}
