package dev.coordinator.server.replication.codec;

import dev.coordinator.lease.ClusterTime;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.signing.KeyRing;
import dev.coordinator.server.signing.KeyRing.KeyUpdate;
import dev.coordinator.server.signing.KeyRing.ProposedKey;
import dev.coordinator.server.signing.KeyRing.PublishedKey;
import dev.coordinator.server.signing.KeyRing.VerificationKey;
import java.util.Base64;
import java.util.Random;

/** Random key updates and key rings of every kind. */
record RandomKeyUpdates(RandomValues any, Random random) {

    KeyUpdate news() {
        return random.nextInt(3) == 0
                ? new KeyUpdate.Rotation(random.nextBoolean())
                : new KeyUpdate.Proposed(offered());
    }

    KeyRing ring() {
        return new KeyRing(any.positive(), any.time(), any.list(5, this::published));
    }

    private PublishedKey published() {
        return new PublishedKey(offered(), any.time(), random.nextBoolean() ? ClusterTime.NEVER : any.time());
    }

    private ProposedKey offered() {
        return new ProposedKey(
                new NodeId("n" + random.nextInt(9)), any.positive(), new VerificationKey(coordinate(), coordinate()));
    }

    private String coordinate() {
        byte[] bytes = new byte[32];
        random.nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
