package dev.coordinator.server.signing;

import com.google.common.hash.Hashing;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.signing.KeyRing.KeyUpdate;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Replicated public keys of all nodes.
 *
 * <p>Part of the replicated state (S8): the result of an update only depends on this object, the update, and the time
 * of the log entry.
 *
 * @param generation number of key rotations
 * @param rotatedAt time of the last rotation; {@link ClusterTime#ZERO} if there was none
 * @param keys in the order in which they were published, at most {@value #MAX_KEYS}
 */
public record KeyRing(long generation, ClusterTime rotatedAt, List<PublishedKey> keys) {

    /** Maximum number of published keys; further ones are ignored. */
    public static final int MAX_KEYS = 256;

    /**
     * Time between the publication of a key and its first use, if the node has another one. Verifiers can fetch the new
     * key meanwhile.
     */
    public static final long HEAD_START_MILLIS = TimeUnit.MINUTES.toMillis(15);

    /** How long a key stays published after it was replaced. More than the head start plus the maximum lease TTL. */
    public static final long KEPT_MILLIS = TimeUnit.HOURS.toMillis(4);

    /** Key ring of a new cluster. */
    public static final KeyRing NONE = new KeyRing(0, ClusterTime.ZERO, List.of());

    public KeyRing {
        keys = List.copyOf(keys);
        if (generation < 0 || keys.size() > MAX_KEYS) {
            throw new IllegalArgumentException("a key ring must have a generation from 0 and at most " + MAX_KEYS
                    + " keys, not " + generation + " and " + keys.size());
        }
    }

    /** Keys that are valid for the verification of tokens at this time. */
    public List<PublishedKey> validAt(ClusterTime now) {
        return keys.stream().filter(key -> key.until().isAfter(now)).toList();
    }

    /**
     * Applies an update.
     *
     * @param nodes nodes of the cluster; only these may publish keys, unless the log does not contain a roster yet
     */
    public KeyRing apply(KeyUpdate update, ClusterTime now, Roster nodes) {
        return switch (update) {
            case KeyUpdate.Rotation(boolean revoke) -> rotated(revoke, now);
            case KeyUpdate.Proposed(ProposedKey key) -> withProposed(key, now, nodes);
        };
    }

    private KeyRing rotated(boolean revoke, ClusterTime now) {
        if (revoke) {
            return new KeyRing(generation + 1, now, List.of());
        }
        boolean underWay = generation > 0 && now.millisSince(rotatedAt) < HEAD_START_MILLIS;
        return underWay ? this : new KeyRing(generation + 1, now, validAt(now));
    }

    private KeyRing withProposed(ProposedKey proposedKey, ClusterTime now, Roster nodes) {
        List<PublishedKey> present = validAt(now);
        boolean isUnknownNode =
                nodes.isWritten() && nodes.member(proposedKey.node()).isEmpty();
        if (proposedKey.generation() != generation || isUnknownNode) {
            return this;
        }
        if (present.stream().anyMatch(key -> key.proposed().key().equals(proposedKey.key()))) {
            return hasRejoined(proposedKey.node(), present)
                    ? new KeyRing(generation, rotatedAt, restored(proposedKey, present))
                    : this;
        }
        if (present.size() >= MAX_KEYS) {
            return this;
        }
        Stream<PublishedKey> before = present.stream()
                .map(key -> key.proposed().node().equals(proposedKey.node()) ? key.retiredAt(retirement(now)) : key);
        List<PublishedKey> all = new ArrayList<>(before.toList());
        all.add(new PublishedKey(proposedKey, now, ClusterTime.NEVER));
        return new KeyRing(generation, rotatedAt, all);
    }

    /** Whether the node was removed, and added again before its keys were removed. */
    private static boolean hasRejoined(NodeId node, List<PublishedKey> present) {
        return present.stream()
                .filter(key -> key.proposed().node().equals(node))
                .allMatch(PublishedKey::isRetiring);
    }

    private static List<PublishedKey> restored(ProposedKey proposedKey, List<PublishedKey> present) {
        return present.stream()
                .map(key -> key.proposed().equals(proposedKey)
                        ? new PublishedKey(proposedKey, key.since(), ClusterTime.NEVER)
                        : key)
                .toList();
    }

    /** Applies a change of the nodes: the keys of removed nodes stay valid for some time. */
    public KeyRing retainMembers(Roster nodes, ClusterTime now) {
        return new KeyRing(
                generation,
                rotatedAt,
                keys.stream()
                        .map(key -> isMember(key.proposed().node(), nodes) ? key : key.retiredAt(retirement(now)))
                        .toList());
    }

    private static boolean isMember(NodeId node, Roster nodes) {
        return nodes.member(node).isPresent();
    }

    private static ClusterTime retirement(ClusterTime now) {
        return now.plusMillis(KEPT_MILLIS);
    }

    /**
     * Public key that a node proposes to sign with.
     *
     * @param generation generation in which it was created; after a rotation, older keys are not accepted
     */
    public record ProposedKey(NodeId node, long generation, VerificationKey key) {}

    /**
     * Published key, with which tokens are verified.
     *
     * @param until exclusive; {@link ClusterTime#NEVER} until it is replaced
     */
    public record PublishedKey(ProposedKey proposed, ClusterTime since, ClusterTime until) {

        /** Whether it was replaced, or its node has left. */
        public boolean isRetiring() {
            return !until.equals(ClusterTime.NEVER);
        }

        PublishedKey retiredAt(ClusterTime time) {
            return isRetiring() ? this : new PublishedKey(proposed, since, time);
        }
    }

    /** Update of the keys in a log entry. */
    public sealed interface KeyUpdate {

        /** A node proposes a new key. */
        record Proposed(ProposedKey key) implements KeyUpdate {}

        /**
         * Every node must create a new key.
         *
         * @param revoke whether the current keys become invalid immediately
         */
        record Rotation(boolean revoke) implements KeyUpdate {}
    }

    /**
     * Public key on the curve P-256.
     *
     * @param x coordinate of its point: 32 bytes in base64url
     * @param y the other coordinate, in the same format
     */
    public record VerificationKey(String x, String y) {

        private static final Pattern COORDINATE = Pattern.compile("[A-Za-z0-9_-]{43}");

        public VerificationKey {
            if (!COORDINATE.matcher(x).matches() || !COORDINATE.matcher(y).matches()) {
                throw new IllegalArgumentException(
                        "a coordinate must be 32 bytes in base64url, not \"" + x + "\", \"" + y + "\"");
            }
        }

        /** Thumbprint of the key (RFC 7638). Depends only on the key, so no other key can be published with the same id. */
        public String id() {
            String canonical = "{\"crv\":\"P-256\",\"kty\":\"EC\",\"x\":\"" + x + "\",\"y\":\"" + y + "\"}";
            byte[] digest = Hashing.sha256()
                    .hashString(canonical, StandardCharsets.US_ASCII)
                    .asBytes();
            return Base64.getUrlEncoder().withoutPadding().encodeToString(digest);
        }
    }
}
