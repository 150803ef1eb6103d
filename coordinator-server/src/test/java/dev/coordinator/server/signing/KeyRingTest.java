package dev.coordinator.server.signing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.ClusterTime;
import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.ClusterMember.MemberState;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.signing.KeyRing.KeyUpdate;
import dev.coordinator.server.signing.KeyRing.ProposedKey;
import dev.coordinator.server.signing.KeyRing.PublishedKey;
import dev.coordinator.server.signing.KeyRing.VerificationKey;
import java.util.List;
import org.junit.jupiter.api.Test;

final class KeyRingTest {

    private static final NodeId N1 = new NodeId("n1");
    private static final NodeId N2 = new NodeId("n2");
    private static final long HEAD_START = KeyRing.HEAD_START_MILLIS;
    private static final long KEPT = KeyRing.KEPT_MILLIS;

    @Test
    void keyStaysPublishedUntilEveryTokenSignedWithItHasExpired() {
        long longestLease = 3 * 3_600_000;

        assertThat(KEPT).isGreaterThan(HEAD_START + longestLease);
    }

    @Test
    void nextKeyOfANodeRetiresThePreviousOne() {
        KeyRing ring = KeyRing.NONE
                .apply(offer(N1, 0, 'A'), at(10), Roster.NONE)
                .apply(offer(N2, 0, 'B'), at(20), Roster.NONE)
                .apply(new KeyUpdate.Rotation(false), at(30), Roster.NONE)
                .apply(offer(N1, 1, 'C'), at(40), Roster.NONE);

        assertThat(ids(ring, 40)).containsExactly('A', 'B', 'C');
        assertThat(ring.validAt(at(40))).extracting(PublishedKey::isRetiring).containsExactly(true, false, false);
        assertThat(ids(ring, 39 + KEPT)).containsExactly('A', 'B', 'C');
        assertThat(ids(ring, 40 + KEPT)).containsExactly('B', 'C');
    }

    @Test
    void keyOfAnEarlierGenerationIsRejected() {
        KeyRing ring = KeyRing.NONE
                .apply(offer(N1, 0, 'A'), at(10), Roster.NONE)
                .apply(new KeyUpdate.Rotation(true), at(20), Roster.NONE);

        assertThat(ring.keys()).isEmpty();
        assertThat(ring.apply(offer(N1, 0, 'A'), at(30), Roster.NONE)).isEqualTo(ring);
        assertThat(ids(ring.apply(offer(N1, 1, 'B'), at(30), Roster.NONE), 30)).containsExactly('B');
    }

    @Test
    void repeatedRotationIsIgnoredUntilTheNewKeysAreInUse() {
        KeyRing ring = KeyRing.NONE.apply(new KeyUpdate.Rotation(false), at(5), Roster.NONE);

        assertThat(ring.generation()).isEqualTo(1);
        assertThat(ring.apply(new KeyUpdate.Rotation(false), at(4 + HEAD_START), Roster.NONE))
                .isEqualTo(ring);
        assertThat(ring.apply(new KeyUpdate.Rotation(false), at(5 + HEAD_START), Roster.NONE)
                        .generation())
                .isEqualTo(2);
        assertThat(ring.apply(new KeyUpdate.Rotation(true), at(6), Roster.NONE).generation())
                .isEqualTo(2);
    }

    @Test
    void repeatedOfferChangesNothing() {
        KeyRing ring = KeyRing.NONE.apply(offer(N1, 0, 'A'), at(10), Roster.NONE);

        assertThat(ring.apply(offer(N1, 0, 'A'), at(99), Roster.NONE)).isEqualTo(ring);
    }

    @Test
    void keyOfAnUnknownNodeIsNotPublished() {
        assertThat(KeyRing.NONE.apply(offer(N2, 0, 'A'), at(10), nodes(N1))).isEqualTo(KeyRing.NONE);
    }

    @Test
    void keyIsRemovedSomeTimeAfterItsNode() {
        KeyRing ring = KeyRing.NONE
                .apply(offer(N1, 0, 'A'), at(10), Roster.NONE)
                .apply(offer(N2, 0, 'B'), at(10), Roster.NONE)
                .retainMembers(nodes(N1), at(50));

        assertThat(ids(ring, 49 + KEPT)).containsExactly('A', 'B');
        assertThat(ids(ring, 50 + KEPT)).containsExactly('A');
    }

    @Test
    void keyIsKeptIfItsNodeReturnsInTime() {
        KeyRing ring = KeyRing.NONE
                .apply(offer(N1, 0, 'A'), at(10), Roster.NONE)
                .apply(offer(N2, 0, 'B'), at(10), Roster.NONE)
                .retainMembers(nodes(N1), at(50));

        assertThat(ids(ring.apply(offer(N2, 0, 'B'), at(60), Roster.NONE), 50 + KEPT))
                .containsExactly('A', 'B');
        assertThat(ids(ring.apply(offer(N2, 0, 'B'), at(60), nodes(N1)), 50 + KEPT))
                .containsExactly('A');
    }

    @Test
    void lateOfferDoesNotRestoreAReplacedKey() {
        KeyRing ring = KeyRing.NONE
                .apply(offer(N1, 0, 'A'), at(10), Roster.NONE)
                .apply(offer(N1, 0, 'B'), at(50), Roster.NONE);

        assertThat(ring.apply(offer(N1, 0, 'A'), at(60), Roster.NONE)).isEqualTo(ring);
    }

    @Test
    void numberOfKeysIsLimited() {
        KeyRing ring = KeyRing.NONE;
        for (int i = 0; i <= KeyRing.MAX_KEYS; i++) {
            VerificationKey key = new VerificationKey(String.format("%043d", i), "y".repeat(43));
            ring = ring.apply(new KeyUpdate.Proposed(new ProposedKey(N1, 0, key)), at(1), Roster.NONE);
        }

        assertThat(ring.keys()).hasSize(KeyRing.MAX_KEYS);
        assertThat(ring.apply(offer(N1, 0, 'A'), at(1 + KEPT), Roster.NONE).keys())
                .hasSize(2);
    }

    private static KeyUpdate offer(NodeId node, long generation, char which) {
        String coordinate = String.valueOf(which).repeat(43);
        return new KeyUpdate.Proposed(new ProposedKey(node, generation, new VerificationKey(coordinate, coordinate)));
    }

    private static List<Character> ids(KeyRing ring, long atMillis) {
        return ring.validAt(at(atMillis)).stream()
                .map(key -> key.proposed().key().x().charAt(0))
                .toList();
    }

    private static Roster nodes(NodeId only) {
        HostPort api = new HostPort("a.example", 1);
        HostPort raft = new HostPort("a.example", 2);
        return new Roster(1, List.of(new ClusterMember(only, StorageId.FIRST, api, raft, MemberState.MEMBER)));
    }

    private static ClusterTime at(long millis) {
        return new ClusterTime(millis);
    }
}
