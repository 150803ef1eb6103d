package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.CommandResult.RejectionReason;
import dev.coordinator.lease.LeaseStateMachine.ClusterLimits;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Eviction, an operator's end of a process: cases that the scenarios don't cover. */
final class EvictionTest {

    private final PoolScenario scenario = new PoolScenario();
    private final TestInstance a = scenario.a;
    private final TestInstance b = scenario.b;
    private final TestInstance c = scenario.c;

    @BeforeEach
    void aHoldsAndTheOthersStandBy() {
        a.checksIn().isPrimary(1);
        b.checksIn();
        c.checksIn();
        scenario.newChanges();
    }

    @Test
    void evictedIncarnationIsRememberedForTheRetentionAfterTheEviction() {
        c.leaves();
        scenario.at(PoolScenario.RETENTION - 1).tick();
        scenario.evicts(b).isAccepted("-", "-");
        assertThat(scenario.instance(b).live()).isFalse();

        scenario.at(2 * PoolScenario.RETENTION - 2).tick();
        b.checksIn().because(RoleReason.EVICTED);

        scenario.at(2 * PoolScenario.RETENTION - 1).tick();
        assertThat(scenario.machine.view(PoolScenario.POOL)).isEmpty();
    }

    @Test
    void evictionIsShownUntilAnotherIncarnationReplacesTheEvictedOne() {
        scenario.evicts(b);
        assertThat(scenario.instance(b).eviction().orElseThrow().requester()).isEqualTo(PoolScenario.OPERATOR);

        b.incarnation(0xB2).checksIn();

        assertThat(scenario.instance(b).eviction()).isEmpty();
    }

    @Test
    void evictedInstanceIsRejectedAsATargetWithTheReason() {
        scenario.evicts(b);

        CommandResult commandResult = scenario.switchesOverTo(b).commandResult();

        assertThat(((CommandResult.Rejected) commandResult).violations().get(0).value())
                .contains("was evicted");
    }

    @Test
    void recoveryEndsAnEvictedIncarnationWhoseLeaseHadNotEnded() {
        scenario.at(10_000);
        scenario.evicts(a);
        Recovery recovery = new Recovery(1_700_000_010_000L, 0, false, PoolScenario.OPERATOR);
        Recovery.RecoveryResult outcome = recovery.recover(scenario.machine.snapshot());
        StateSnapshot snapshot = ((Recovery.RecoveryResult.Recovered) outcome).snapshot();
        PoolScenario after = new PoolScenario(LeaseStateMachine.from(snapshot));

        after.at(11_000);
        after.a.seq(100).holding(1).checksIn().because(RoleReason.EVICTED);
        after.at(10_000 + ClusterLimits.MAX_LEASE_MILLIS);
        after.a.incarnation(0xA2).checksIn().isPrimary(1_700_000_010_000_001L);
    }

    @Test
    void evictionDuringAFailbackNamesNoSuccessor() {
        scenario.set(PoolScenario.failback(0));
        b.priority(5).checksIn();
        scenario.is("DRAINING a 1 until 120000").newChanges();

        scenario.evicts(a);

        scenario.recorded("EVICTED REQUESTED a>a", "DRAINING EVICTED a>- 1");
        assertThat(scenario.view().target()).isEmpty();
    }

    @Test
    void evictionDuringASwitchoverKeepsItsSuccessor() {
        scenario.switchesOverTo(c);
        scenario.evicts(a).isAccepted("a", "c");
        a.holding(0).checksIn().because(RoleReason.EVICTED);
        scenario.is("DESIGNATED c");
        scenario.recorded(
                "DRAINING SWITCHOVER a>c 1",
                "EVICTED REQUESTED a>a",
                "DRAINING EVICTED a>c 1",
                "VACATED RELEASED a>- 1",
                "DESIGNATED EVICTED a>c");
    }

    @Test
    void evictedInstanceIsAnUnfitTargetAndOnlyTheCurrentIncarnationCanBeEvicted() {
        scenario.evicts(b);
        scenario.switchesOverTo(b).isRejected(RejectionReason.UNFIT_TARGET, "to");
        scenario.evicts(a);
        scenario.evicts(c, 0xC2).isRejected(RejectionReason.WRONG_INCARNATION, "incarnation");
        assertThat(scenario.instance(a).eviction().map(Eviction::requester)).contains(PoolScenario.OPERATOR);
        assertThat(scenario.instance(c).eviction()).isEqualTo(Optional.empty());
    }

    @Test
    void unsafeFailoverEndsAnEvictedIncarnationAndItsLease() {
        scenario.evicts(a);
        scenario.operates(new Operation.Failover(Optional.of(b.id()), true));
        b.checksIn().isPrimary(2);
        a.holding(1).checksIn().because(RoleReason.EVICTED);
    }

    @Test
    void evictionOfANewIncarnationDoesNotEndTheLeaseOfThePreviousIncarnation() {
        TestInstance next = a.incarnation(0xA2);
        long nonce = next.checksIn().nonce();
        next.echoing(nonce).checksIn().isStandby(RoleReason.PREDECESSOR_HOLDS);
        scenario.newChanges();

        scenario.evicts(a).isAccepted("a", "-");

        scenario.is("DRAINING a 1 until 120000").recorded("EVICTED REQUESTED a>a", "DRAINING EVICTED a>- 1");
        next.checksIn().because(RoleReason.EVICTED);
        scenario.at(119_999).tick();
        assertThat(scenario.leaseState()).isEqualTo("DRAINING a 1 until 120000");
        scenario.at(120_000).tick();
        assertThat(scenario.leaseState()).isEqualTo("VACANT");
    }
}
