package dev.coordinator.server.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.server.lease.CommandResult.RejectionReason;
import dev.coordinator.server.lease.LeaseStateMachine.ClusterLimits;
import dev.coordinator.server.lease.Role.RoleReason;
import dev.coordinator.server.lease.StateSnapshot.Eviction;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Eviction, an operator's end of a run: cases that the scenarios don't cover. */
final class EvictionTest {

    private final PoolScenario story = new PoolScenario();
    private final TestInstance a = story.a;
    private final TestInstance b = story.b;
    private final TestInstance c = story.c;

    @BeforeEach
    void aHoldsAndTheOthersStandBy() {
        a.checksIn().isPrimary(1);
        b.checksIn();
        c.checksIn();
        story.newChanges();
    }

    @Test
    void evictedRunIsRememberedForTheRetentionAfterTheEviction() {
        c.leaves();
        story.at(PoolScenario.RETENTION - 1).tick();
        story.evicts(b).isAccepted("-", "-");
        assertThat(story.instance(b).live()).isFalse();

        story.at(2 * PoolScenario.RETENTION - 2).tick();
        b.checksIn().because(RoleReason.EVICTED);

        story.at(2 * PoolScenario.RETENTION - 1).tick();
        assertThat(story.machine.view(PoolScenario.POOL)).isEmpty();
    }

    @Test
    void evictionIsShownUntilAnotherRunReplacesTheEvictedOne() {
        story.evicts(b);
        assertThat(story.instance(b).eviction().orElseThrow().requester()).isEqualTo(PoolScenario.OPERATOR);

        b.run(0xB2).checksIn();

        assertThat(story.instance(b).eviction()).isEmpty();
    }

    @Test
    void evictedInstanceIsRejectedAsATargetWithTheReason() {
        story.evicts(b);

        CommandResult commandResult = story.switchesOverTo(b).commandResult();

        assertThat(((CommandResult.Rejected) commandResult).violations().get(0).value())
                .contains("was evicted");
    }

    @Test
    void recoveryEndsAnEvictedRunWhoseLeaseHadNotEnded() {
        story.at(10_000);
        story.evicts(a);
        Recovery recovery = new Recovery(1_700_000_010_000L, 0, false, PoolScenario.OPERATOR);
        Recovery.RecoveryResult outcome = recovery.recover(story.machine.snapshot());
        StateSnapshot snapshot = ((Recovery.RecoveryResult.Recovered) outcome).snapshot();
        PoolScenario after = new PoolScenario(LeaseStateMachine.from(snapshot));

        after.at(11_000);
        after.a.seq(100).holding(1).checksIn().because(RoleReason.EVICTED);
        after.at(10_000 + ClusterLimits.MAX_LEASE_MILLIS);
        after.a.run(0xA2).checksIn().isPrimary(1_700_000_010_000_001L);
    }

    @Test
    void evictionDuringAFailbackNamesNoSuccessor() {
        story.set(PoolScenario.failback(0));
        b.priority(5).checksIn();
        story.is("DRAINING a 1 until 120000").newChanges();

        story.evicts(a);

        story.recorded("EVICTED REQUESTED a>a", "DRAINING EVICTED a>- 1");
        assertThat(story.view().target()).isEmpty();
    }

    @Test
    void evictionDuringASwitchoverKeepsItsSuccessor() {
        story.switchesOverTo(c);
        story.evicts(a).isAccepted("a", "c");
        a.holding(0).checksIn().because(RoleReason.EVICTED);
        story.is("DESIGNATED c");
        story.recorded(
                "DRAINING SWITCHOVER a>c 1",
                "EVICTED REQUESTED a>a",
                "DRAINING EVICTED a>c 1",
                "VACATED RELEASED a>- 1",
                "DESIGNATED EVICTED a>c");
    }

    @Test
    void evictedInstanceIsAnUnfitTargetAndOnlyTheCurrentRunCanBeEvicted() {
        story.evicts(b);
        story.switchesOverTo(b).isRejected(RejectionReason.UNFIT_TARGET, "to");
        story.evicts(a);
        story.evicts(c, 0xC2).isRejected(RejectionReason.WRONG_INCARNATION, "incarnation");
        assertThat(story.instance(a).eviction().map(Eviction::requester)).contains(PoolScenario.OPERATOR);
        assertThat(story.instance(c).eviction()).isEqualTo(Optional.empty());
    }

    @Test
    void unsafeFailoverEndsAnEvictedRunAndItsLease() {
        story.evicts(a);
        story.operates(new Operation.Failover(Optional.of(b.id()), true));
        b.checksIn().isPrimary(2);
        a.holding(1).checksIn().because(RoleReason.EVICTED);
    }

    @Test
    void evictionOfANewRunDoesNotEndTheLeaseOfThePreviousRun() {
        TestInstance next = a.run(0xA2);
        long nonce = next.checksIn().nonce();
        next.echoing(nonce).checksIn().isStandby(RoleReason.PREDECESSOR_HOLDS);
        story.newChanges();

        story.evicts(a).isAccepted("a", "-");

        story.is("DRAINING a 1 until 120000").recorded("EVICTED REQUESTED a>a", "DRAINING EVICTED a>- 1");
        next.checksIn().because(RoleReason.EVICTED);
        story.at(119_999).tick();
        assertThat(story.leaseState()).isEqualTo("DRAINING a 1 until 120000");
        story.at(120_000).tick();
        assertThat(story.leaseState()).isEqualTo("VACANT");
    }
}
