package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.CommandResult.RejectionReason;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Deletion of a pool: the name grants nothing while an instance may still hold a lease of the deleted pool. */
final class DeletionTest {

    private final PoolScenario scenario = new PoolScenario();
    private final TestInstance a = scenario.a;
    private final TestInstance b = scenario.b;

    @Test
    void nameOfADeletedPoolGrantsNothingUntilTheDeadlineOfItsLease() {
        a.checksIn().isPrimary(1);
        scenario.at(30_000);
        scenario.newChanges();

        scenario.operates(new Operation.Delete()).isAccepted("-", "-");

        scenario.is("DELETED until 120000").recorded("POOL_DELETED DELETED a>- 1");
        b.checksIn().isStandby(RoleReason.POOL_DELETED);
        a.holding(1).checksIn().isStandby(RoleReason.EPOCH_ENDED);
        scenario.at(119_999);
        b.checksIn().isStandby(RoleReason.POOL_DELETED);
        a.holding(0).checksIn().isStandby(RoleReason.POOL_DELETED);
        scenario.at(120_000).tick().is("DESIGNATED a");
        a.checksIn().isPrimary(2);
    }

    @Test
    void epochsContinueToRiseAfterADeletion() {
        a.checksIn().isPrimary(1);
        a.leaves();
        scenario.operates(new Operation.Delete());
        scenario.is("NO POOL");

        a.incarnation(0xA2).checksIn().isPrimary(2);
    }

    @Test
    void poolWithoutALeaseIsRemovedAtOnceWithItsInstancesSettingsAndHandles() {
        scenario.set(PoolScenario.timing(1_000, 9_000));
        a.checksIn();
        b.checksIn();
        a.leaves();
        scenario.is("DESIGNATED b").newChanges();

        scenario.operates(new Operation.Delete());

        scenario.is("NO POOL").recorded("POOL_DELETED REQUESTED ->-", "POOL_REMOVED NONE ->-");
        assertThat(scenario.machine.instances()).isZero();
        b.renews().isRejected(RejectionReason.UNKNOWN_HANDLE);
        b.checksIn().isPrimary(2);
        assertThat(scenario.view().settings()).isEqualTo(PoolSettings.DEFAULT);
    }

    @Test
    void tombstoneIsRemovedAtItsDeadlineIfNoInstanceChecksIn() {
        a.checksIn();
        scenario.operates(new Operation.Delete());
        scenario.at(120_000).tick().is("NO POOL");
    }

    @Test
    void settingsOfTheNextPoolDoNotShortenTheTombstone() {
        a.checksIn();
        scenario.operates(new Operation.Delete());
        scenario.set(PoolScenario.timing(1_000, 3_000));
        scenario.at(119_999);
        b.checksIn().isStandby(RoleReason.POOL_DELETED);
        scenario.is("DELETED until 120000");
    }

    @Test
    void nextPoolOfTheSameNameWaitsForItsOwnCandidates() {
        a.checksIn();
        scenario.operates(new Operation.Delete());
        scenario.set(PoolScenario.bootstrap(2, 0));
        scenario.at(119_999);
        b.checksIn();

        scenario.at(120_000).tick().is("BOOTSTRAPPING");
    }

    @Test
    void repeatedDeletionChangesNothing() {
        a.checksIn();
        scenario.operates(new Operation.Delete());
        scenario.newChanges();
        scenario.operates(new Operation.Delete()).isAccepted("-", "-");
        scenario.recorded().is("DELETED until 120000");
    }

    @Test
    void otherOperationsOnADeletedPoolAreRejected() {
        a.checksIn();
        b.checksIn();
        scenario.operates(new Operation.Delete());
        scenario.pauses().isRejected(RejectionReason.POOL_DELETED, "pool");
        scenario.operates(new Operation.Failover(Optional.empty(), true))
                .isRejected(RejectionReason.POOL_DELETED, "pool");
        a.onlyKnownPools().checksIn().isRejected(RejectionReason.UNKNOWN_POOL);
    }

    @Test
    void readersSeeHowLongNothingIsGranted() {
        a.checksIn();
        scenario.operates(new Operation.Delete());
        scenario.at(20_000).tick();
        assertThat(scenario.view().grantsNothingForMillis()).isEqualTo(100_000);
        assertThat(scenario.view().primary()).isEmpty();
    }

    @Test
    void secondDeletionRemovesSettingsAndInstancesAddedSinceTheFirst() {
        scenario.a.checksIn().isPrimary(1);
        scenario.operates(new Operation.Delete());
        scenario.set(PoolScenario.timing(1_000, 10_000));
        scenario.b.checksIn();
        scenario.newChanges();

        scenario.operates(new Operation.Delete());

        scenario.is("DELETED until 120000").recorded("POOL_DELETED DELETED a>- 1");
        assertThat(scenario.view().settings()).isEqualTo(PoolSettings.DEFAULT);
        assertThat(scenario.view().instances()).isZero();
        scenario.operates(new Operation.Delete());
        scenario.recorded();
    }

    /** The removed pool had an earlier deadline than the new one. */
    @Test
    void recreatedPoolIsNotRemovedAtTheDeadlineOfTheOldOne() {
        a.electable(false).checksIn();
        scenario.operates(new Operation.Delete());
        scenario.is("NO POOL").at(100);
        a.electable(true).checksIn().isPrimary(1);

        scenario.at(100_000);
        a.holding(1).checksIn();
        scenario.at(120_050).tick().is("HELD a 1 until 220000");
        assertThat(scenario.machine.instances()).isOne();
    }
}
