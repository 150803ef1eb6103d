package dev.coordinator.lease;

import static dev.coordinator.lease.PoolScenario.TTL;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.CommandResult.RejectionReason;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two scripts with one id and different addresses, and one script whose address changes. */
final class BareDuplicatesTest {

    private final PoolScenario scenario = new PoolScenario();
    private final TestInstance holder = scenario.a.bare().address("10.0.0.1:80");
    private final TestInstance other = scenario.a.bare().address("10.0.0.2:80");
    private final TestInstance withoutAddress = scenario.a.bare();

    @BeforeEach
    void grant() {
        holder.checksIn().isPrimary(1);
    }

    @Test
    void onlyTheAddressThatHasTheLeaseIsPrimary() {
        scenario.at(30_000);
        other.checksIn().isStandby(RoleReason.PREDECESSOR_HOLDS);
        scenario.is("HELD a 1 until 120000");

        holder.checksIn().isPrimary(1);

        assertThat(scenario.view().primary().orElseThrow().address()).isEqualTo("10.0.0.1:80");
        assertThat(duplicate()).contains("10.0.0.2:80");
    }

    @Test
    void otherScriptCannotEndTheLease() {
        other.releasing().checksIn().isStandby(RoleReason.PREDECESSOR_HOLDS);
        other.holding(0).checksIn().isStandby(RoleReason.PREDECESSOR_HOLDS);
        other.electable(false).checksIn().isStandby(RoleReason.PREDECESSOR_HOLDS);
        withoutAddress.releasing().checksIn().isStandby(RoleReason.PREDECESSOR_HOLDS);
        other.leaves().isRejected(RejectionReason.INCARNATION_REQUIRED, "incarnation");

        scenario.is("HELD a 1 until 120000");
    }

    @Test
    void holderCanReleaseBesideADuplicate() {
        other.checksIn();

        holder.releasing().checksIn().isStandby(RoleReason.YIELDED);
    }

    @Test
    void historyHasOneChangeForAnyNumberOfCheckIns() {
        for (int round = 0; round < 3; round++) {
            other.checksIn();
            scenario.a.bare().address("10.0.0.3:80").checksIn();
            holder.checksIn();
        }

        assertThat(scenario.newChanges())
                .filteredOn(change -> change.kind() == ChangeKind.DUPLICATE_ID)
                .hasSize(1);
    }

    @Test
    void reportEndsWhenTheOtherScriptHasBeenSilentForOneTtl() {
        other.checksIn();
        scenario.at(TTL - 1);
        other.checksIn();
        holder.checksIn();
        scenario.at(2 * TTL - 2);
        holder.checksIn();
        assertThat(duplicate()).isPresent();

        scenario.at(2 * TTL);
        holder.checksIn().isPrimary(1);

        assertThat(duplicate()).isEmpty();
        holder.leaves().hasLeft(Optional.of(1L));
    }

    @Test
    void scriptWhoseAddressChangesIsPrimaryAgainAtTheDeadline() {
        scenario.at(TTL - 1);
        other.checksIn().isStandby(RoleReason.PREDECESSOR_HOLDS);

        scenario.at(TTL);
        other.checksIn().isPrimary(2);

        assertThat(duplicate()).isEmpty();
    }

    @Test
    void scriptThatReportsItsEpochKeepsTheLeaseAtANewAddress() {
        other.holding(1).checksIn().isPrimary(1);

        other.checksIn().isPrimary(1);
        assertThat(duplicate()).isEmpty();
    }

    @Test
    void standbyChangesItsAddressAtOnce() {
        scenario.b.bare().address("10.0.0.3:80").checksIn();
        holder.leaves();

        scenario.b.bare().address("10.0.0.4:80").checksIn().isPrimary(2);
    }

    @Test
    void singleScriptNeedsNoAddressToRelease() {
        withoutAddress.releasing().checksIn().isStandby(RoleReason.YIELDED);
    }

    @Test
    void releasedRulesIgnoreTheAddress() {
        PoolScenario old =
                new PoolScenario(new LeaseStateMachine(LeaseStateMachine.ClusterLimits.FIXED, RulesVersion.V10));
        old.a.bare().address("10.0.0.1:80").checksIn().isPrimary(1);

        old.a.bare().address("10.0.0.2:80").checksIn().isPrimary(1);
    }

    private Optional<String> duplicate() {
        return scenario.machine
                .snapshot()
                .pools()
                .getFirst()
                .instances()
                .getFirst()
                .duplicateId()
                .map(each -> each.other().address());
    }
}
