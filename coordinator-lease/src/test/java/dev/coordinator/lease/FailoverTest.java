package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.Trigger;
import dev.coordinator.lease.CommandResult.RejectionReason;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Forced failover: the lease is not renewed any more; only {@code unsafe-now} doesn't wait for its end. */
final class FailoverTest {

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
    void forcedDrainRenewsNothingAndCannotBeCancelled() {
        scenario.at(20_000).failsOverTo(c).isAccepted("a", "c");

        a.holding(1).checksIn().isDraining(1, 88_000, 100_000).because(RoleReason.HANDOVER);
        scenario.at(110_000);
        a.holding(1).checksIn().isDraining(1, 0, 10_000);
        c.leaves();
        scenario.is("DRAINING a 1 until 120000");
        b.checksIn();
        scenario.at(120_000).tick().is("DESIGNATED b");
    }

    @Test
    void primaryThatDidNotStopRanksLastForAnInterval() {
        scenario.failsOverTo(b);
        scenario.at(119_000);
        a.priority(9).holding(1).checksIn();
        c.checksIn();

        scenario.at(120_000).tick().is("DESIGNATED c");
        scenario.at(120_500);
        assertThat(scenario.view().nextInLine()).containsExactly(a.id());
    }

    @Test
    void failoverReplacesAPlannedHandover() {
        scenario.switchesOverTo(b);
        scenario.at(30_000);
        a.holding(1).checksIn();

        scenario.failsOverTo(c).isAccepted("a", "c");

        a.holding(1).checksIn().isDraining(1, PoolScenario.VALID, PoolScenario.TTL);
        scenario.at(40_000);
        a.holding(1).checksIn().isDraining(1, PoolScenario.VALID - 10_000, PoolScenario.TTL - 10_000);
        scenario.newChanges();
        scenario.failsOverTo(c).isAccepted("a", "c");
        scenario.recorded();
    }

    @Test
    void failoverFillsAVacancyWithTheNamedInstance() {
        scenario.at(200_000);
        c.electable(false).checksIn();
        scenario.is("VACANT");
        b.priority(-5).checksIn().isPrimary(2);
        scenario.at(400_000).tick().is("VACANT");
        scenario.at(400_000);
        a.incarnation(0xA9).checksIn();
        scenario.operates(new Operation.Failover(Optional.empty(), false)).isRejected(RejectionReason.NO_SUCCESSOR);
    }

    @Test
    void failoverReplacesTheDesignatedInstance() {
        a.holding(0).releasing().checksIn();
        scenario.is("DESIGNATED b");

        scenario.failsOverTo(c).isAccepted("-", "c");

        scenario.is("DESIGNATED c");
        b.checksIn().isStandby(RoleReason.ANOTHER_DESIGNATED);
        c.checksIn().isPrimary(2);
        assertThat(scenario.lastChange().cause()).isEqualTo(ChangeCause.FAILOVER);
    }

    @Test
    void failoverEndsABootstrap() {
        PoolScenario pool = new PoolScenario();
        pool.set(PoolScenario.bootstrap(3, 0));
        pool.a.checksIn().isStandby(RoleReason.BOOTSTRAPPING);

        pool.failsOverTo(pool.a).isAccepted("-", "a");

        pool.a.checksIn().isPrimary(1);
    }

    @Test
    void unsafeNowDoesNotWaitAndIsRecorded() {
        scenario.at(1_000)
                .operates(new Operation.Failover(Optional.of(c.id()), true))
                .isAccepted("-", "c");

        scenario.is("DESIGNATED c").recorded("VACATED UNSAFE_NOW a>- 1", "DESIGNATED UNSAFE_NOW a>c");
        a.holding(1).checksIn().isStandby(RoleReason.EPOCH_ENDED);
        assertThat(a.holding(1).checksIn().answer().stepDownWithinMillis()).hasValue(0);
        c.checksIn().isPrimary(2);
        assertThat(scenario.lastChange().trigger())
                .isEqualTo(Trigger.requestedBy(PoolScenario.OPERATOR, ChangeCause.UNSAFE_NOW));
    }

    @Test
    void unsafeNowWithoutATargetSkipsTheOldPrimary() {
        a.priority(9).holding(1).checksIn();

        scenario.operates(new Operation.Failover(Optional.empty(), true));

        scenario.is("DESIGNATED b");
    }

    @Test
    void failoverOfACordonedPrimaryCannotBeCancelled() {
        scenario.failsOverTo(b);
        scenario.cordons(a);

        scenario.operates(new Operation.CallOff()).isRejected(RejectionReason.NO_HANDOVER);

        a.holding(1).checksIn().isDraining(1, PoolScenario.VALID, PoolScenario.TTL);
        scenario.uncordons(a);
        scenario.operates(new Operation.CallOff()).isAccepted("a", "-");
    }

    @Test
    void failoverOfAPrimaryThatReportedUnelectableCannotBeCancelled() {
        a.holding(1).electable(false).checksIn();
        scenario.failsOverTo(b);

        scenario.operates(new Operation.CallOff()).isRejected(RejectionReason.NO_HANDOVER);
    }

    @Test
    void failoverToTheDesignatedInstanceIsInForceDuringAPauseToo() {
        a.leaves();
        scenario.is("DESIGNATED b");
        scenario.newChanges();

        scenario.failsOverTo(b).isAccepted("-", "b");
        scenario.recorded("DESIGNATED FAILOVER a>b");
        scenario.failsOverTo(b).isAccepted("-", "b");
        scenario.recorded();
        scenario.pauses();

        scenario.is("DESIGNATED b");
        b.checksIn().isPrimary(2);
    }
}
