package dev.coordinator.server.replication.codec;

import dev.coordinator.journal.v1.Entry;
import dev.coordinator.journal.v1.ImageHeader;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.signing.KeyRing;
import dev.coordinator.server.signing.KeyRing.KeyUpdate;
import dev.coordinator.server.signing.KeyRing.ProposedKey;
import dev.coordinator.server.signing.KeyRing.PublishedKey;
import dev.coordinator.server.signing.KeyRing.VerificationKey;
import java.util.Optional;

/** Public keys of fencing tokens ↔ protobuf messages. */
final class KeyCodec {

    private KeyCodec() {}

    static void encode(KeyUpdate update, Entry.Builder out) {
        dev.coordinator.journal.v1.KeyNews.Builder keys = out.getKeysBuilder();
        switch (update) {
            case KeyUpdate.Proposed proposed -> keys.setOffered(encode(proposed.key()));
            case KeyUpdate.Rotation rotation -> keys.getRotationBuilder().setRevoke(rotation.revoke());
        }
    }

    static Optional<KeyUpdate> decode(Entry in) {
        return in.hasKeys() ? Optional.of(decode(in.getKeys())) : Optional.empty();
    }

    private static KeyUpdate decode(dev.coordinator.journal.v1.KeyNews in) {
        return switch (in.getNewsCase()) {
            case OFFERED -> new KeyUpdate.Proposed(decode(in.getOffered()));
            case ROTATION -> new KeyUpdate.Rotation(in.getRotation().getRevoke());
            case NEWS_NOT_SET -> throw new DecodingException("an empty update of keys");
        };
    }

    /** Writes nothing if there have never been keys. */
    static void encode(KeyRing ring, ImageHeader.Builder out) {
        if (!ring.equals(KeyRing.NONE)) {
            dev.coordinator.journal.v1.KeyRing.Builder keys = out.getKeyRingBuilder()
                    .setGeneration(ring.generation())
                    .setRotatedAtMs(ring.rotatedAt().millis());
            ring.keys().forEach(key -> keys.addKeys(encode(key)));
        }
    }

    static KeyRing decode(ImageHeader in) {
        return in.hasKeyRing()
                ? new KeyRing(
                        in.getKeyRing().getGeneration(),
                        new ClusterTime(in.getKeyRing().getRotatedAtMs()),
                        CodecSupport.decodeList(in.getKeyRing().getKeysList(), KeyCodec::decode))
                : KeyRing.NONE;
    }

    private static dev.coordinator.journal.v1.PublishedKey encode(PublishedKey key) {
        dev.coordinator.journal.v1.PublishedKey.Builder out = dev.coordinator.journal.v1.PublishedKey.newBuilder()
                .setKey(encode(key.proposed()))
                .setSinceMs(key.since().millis());
        if (key.isRetiring()) {
            out.setUntilMs(key.until().millis());
        }
        return out.build();
    }

    private static PublishedKey decode(dev.coordinator.journal.v1.PublishedKey in) {
        return new PublishedKey(
                decode(in.getKey()),
                new ClusterTime(in.getSinceMs()),
                in.hasUntilMs() ? new ClusterTime(in.getUntilMs()) : ClusterTime.NEVER);
    }

    static dev.coordinator.journal.v1.OfferedKey encode(ProposedKey offered) {
        return dev.coordinator.journal.v1.OfferedKey.newBuilder()
                .setNodeId(offered.node().value())
                .setGeneration(offered.generation())
                .setX(offered.key().x())
                .setY(offered.key().y())
                .build();
    }

    static ProposedKey decode(dev.coordinator.journal.v1.OfferedKey in) {
        return new ProposedKey(
                new NodeId(in.getNodeId()), in.getGeneration(), new VerificationKey(in.getX(), in.getY()));
    }
}
