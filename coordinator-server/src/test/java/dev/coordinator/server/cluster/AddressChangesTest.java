package dev.coordinator.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nodes n1 to n3 are known at hosts 1 to 3. */
final class AddressChangesTest {

    private static final Roster KNOWN = roster(7, 1, 2, 3);

    @Test
    void theNewAddressesAreUsedBeforeTheLogHasThem() {
        RosterHolder holder = new RosterHolder(roster(1, 11, 12, 13));
        holder.setRemembered(KNOWN);
        assertThat(holder.configuredElsewhere(new NodeId("n1"))).isPresent();

        holder.setAddressChanges(AddressChanges.between(KNOWN, holder.seed()));

        assertThat(holder.current()).isEqualTo(roster(7, 11, 12, 13));
        assertThat(holder.configuredElsewhere(new NodeId("n1"))).isEmpty();
    }

    /** Also when a node takes the address of another one, or when they swap. */
    @ParameterizedTest
    @CsvSource({"11, 12, 13, 3", "1, 12, 13, 2", "2, 3, 4, 3", "2, 3, 1, 1", "2, 1, 13, 2", "1, 2, 3, 0"})
    void updatesLeadToTheNewAddresses(int first, int second, int third, int updates) {
        AddressChanges changes = AddressChanges.between(KNOWN, roster(1, first, second, third));
        Roster roster = KNOWN;

        for (int i = 0; i < updates; i++) {
            assertThat(changes.applyTo(roster)).isEqualTo(roster(roster.version(), first, second, third));
            roster = roster.orNext(changes.nextUpdate(roster).orElseThrow().roster());
        }

        assertThat(roster).isEqualTo(roster(7 + updates, first, second, third));
        assertThat(changes.nextUpdate(roster)).isEmpty();
        assertThat(changes.pendingIn(roster)).isEqualTo(AddressChanges.NONE);
    }

    @Test
    void aLaterMoveIsNotUndone() {
        AddressChanges changes = AddressChanges.between(KNOWN, roster(1, 11, 12, 13));
        Roster later = roster(20, 11, 22, 13);

        assertThat(changes.applyTo(later)).isEqualTo(later);
        assertThat(changes.nextUpdate(later)).isEmpty();
    }

    @Test
    void noNodeJoinsOrLeaves() {
        assertThat(AddressChanges.between(KNOWN, roster(1, 11)).applyTo(KNOWN)).isEqualTo(roster(7, 11, 2, 3));
        assertThat(AddressChanges.between(KNOWN, roster(1, 11, 12, 13, 14)).applyTo(KNOWN))
                .isEqualTo(roster(7, 11, 12, 13));
    }

    @Test
    void theAddressOfANodeThatStaysIsRejected() {
        assertThatThrownBy(() -> AddressChanges.between(KNOWN, roster(1, 3))).hasMessageContaining("two nodes share");
    }

    private static Roster roster(long version, int... hosts) {
        return new Roster(
                version,
                IntStream.range(0, hosts.length)
                        .mapToObj(i -> new ClusterMember(
                                new NodeId("n" + (i + 1)),
                                StorageId.FIRST,
                                new HostPort("10.0.0." + hosts[i], 7400),
                                new HostPort("10.0.0." + hosts[i], 7401),
                                ClusterMember.MemberState.MEMBER))
                        .toList());
    }
}
