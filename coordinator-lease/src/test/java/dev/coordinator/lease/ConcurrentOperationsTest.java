package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.CommandResult.RejectionReason;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Operations that overlap with each other or with a change that is in progress. */
final class ConcurrentOperationsTest {

    private static final Operation SWITCHOVER_TO_ANYONE = new Operation.Switchover(Optional.empty());
    private static final long YEAR = 365L * 24 * 3_600_000;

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
    void cordonDuringAHandoverKeepsItsTargetAndRenewsNothing() {
        scenario.switchesOverTo(c);

        scenario.at(1_000).cordons(a).isAccepted("a", "c");

        a.holding(1).checksIn().isDraining(1, 107_000, 119_000).because(RoleReason.CORDONED);
        a.holding(0).checksIn().isUnelectable(RoleReason.CORDONED);
        scenario.is("DESIGNATED c");
    }

    @Test
    void cordonOfAnInstanceThatReportedUnelectableDoesNotChangeItsDrain() {
        a.holding(1).electable(false).checksIn();
        scenario.newChanges();

        scenario.cordons(a);

        scenario.recorded("CORDONED REQUESTED a>a");
        a.electable(true).holding(1).checksIn().isDraining(1, PoolScenario.VALID, PoolScenario.TTL);
        scenario.uncordons(a);
        a.holding(1).checksIn().isPrimary(1);
    }

    @Test
    void switchoverDuringADrainNamesTheSuccessor() {
        a.holding(1).electable(false).checksIn();

        scenario.operates(SWITCHOVER_TO_ANYONE).isAccepted("a", "b");
        scenario.switchesOverTo(c).isAccepted("a", "c");

        a.holding(1)
                .checksIn()
                .isDraining(1, PoolScenario.VALID, PoolScenario.TTL)
                .because(RoleReason.REPORTED_UNELECTABLE);
        a.holding(0).checksIn();
        scenario.is("DESIGNATED c");
    }

    @Test
    void switchoverDuringADrainNeedsACandidateToo() {
        b.leaves();
        c.leaves();
        a.holding(1).electable(false).checksIn();
        scenario.operates(SWITCHOVER_TO_ANYONE).isRejected(RejectionReason.NO_SUCCESSOR, "pool");
    }

    @Test
    void operatorTakesOverAFailback() {
        scenario.set(PoolScenario.failback(0));
        scenario.at(1_000);
        b.priority(5).checksIn();
        a.holding(1).checksIn().isDraining(1, PoolScenario.VALID, 60_000);

        scenario.switchesOverTo(c).isAccepted("a", "c");
        scenario.pauses();

        scenario.is("DRAINING a 1 until 121000");
        a.holding(0).checksIn();
        scenario.is("DESIGNATED c");
    }

    @Test
    void pauseCancelsAFailbackInProgress() {
        scenario.set(PoolScenario.failback(0));
        scenario.at(1_000);
        b.priority(5).checksIn();
        a.holding(0).checksIn().isStandby(RoleReason.YIELDED);
        scenario.is("DESIGNATED b");

        scenario.pauses();

        scenario.is("DESIGNATED a");
    }

    @Test
    void failoverToAnUnfitTargetIsRejected() {
        c.leaves();
        scenario.failsOverTo(c).isRejected(RejectionReason.UNFIT_TARGET, "to");
        assertThat(whyUnfit(c)).isEqualTo("c, which has left");
        scenario.cordons(b);
        assertThat(whyUnfit(b)).isEqualTo("b, which is cordoned");
        scenario.uncordons(b);
        b.electable(false).checksIn();
        assertThat(whyUnfit(b)).isEqualTo("b, which is unelectable");
        scenario.at(119_999);
        a.holding(1).checksIn();
        scenario.at(120_000);
        assertThat(whyUnfit(b)).isEqualTo("b, which is lost");
        assertThat(whyUnfit(a)).isEqualTo("a, which is primary");
    }

    @Test
    void repeatedFailoverToTheDesignatedInstanceChangesNothing() {
        a.holding(0).releasing().checksIn();
        scenario.failsOverTo(b);
        scenario.is("DESIGNATED b").newChanges();

        scenario.failsOverTo(b).isAccepted("-", "b");

        scenario.recorded().is("DESIGNATED b");
    }

    @Test
    void unsafeNowWhileAnInstanceIsDesignatedOnlyReplacesIt() {
        a.holding(0).releasing().checksIn();
        scenario.newChanges();

        scenario.operates(new Operation.Failover(Optional.of(c.id()), true)).isAccepted("-", "c");

        scenario.recorded("DESIGNATED UNSAFE_NOW a>c");
    }

    @Test
    void uncordonedInstanceFillsAVacancy() {
        scenario.cordons(b);
        scenario.cordons(c);
        a.leaves();
        scenario.is("VACANT").newChanges();

        scenario.uncordons(c).isAccepted("-", "c");

        scenario.recorded("UNCORDONED REQUESTED c>c", "DESIGNATED LEFT a>c");
        scenario.uncordons(c).isAccepted("-", "c");
        scenario.recorded();
    }

    @Test
    void uncordonedInstanceCountsForABootstrap() {
        PoolScenario pool = new PoolScenario();
        pool.set(PoolScenario.bootstrap(2, 0));
        pool.a.checksIn();
        pool.cordons(pool.a);
        pool.b.checksIn();
        pool.is("BOOTSTRAPPING");

        pool.uncordons(pool.a);

        pool.is("DESIGNATED a");
    }

    @Test
    void suspensionsLastAYearAtMostAndOperationsReportTheirTimeLimit() {
        assertThat(within(scenario.operates(new Operation.Pause(OptionalLong.of(YEAR)))))
                .hasValue(YEAR);
        assertThat(within(scenario.operates(new Operation.Cordon(c.id(), OptionalLong.of(1)))))
                .hasValue(1);
        scenario.operates(new Operation.Pause(OptionalLong.of(YEAR + 1))).isRejected(RejectionReason.OUT_OF_RANGE);
        assertThat(within(scenario.switchesOverTo(b))).hasValue(PoolScenario.TTL);
        scenario.at(30_000);
        a.holding(1).checksIn();
        assertThat(within(scenario.switchesOverTo(b))).hasValue(60_000);
        assertThat(within(scenario.operates(new Operation.Delete()))).hasValue(PoolScenario.TTL);
    }

    @Test
    void operationOnAVacantPoolHasNoTimeLimit() {
        scenario.cordons(b);
        scenario.cordons(c);
        a.leaves();
        assertThat(within(scenario.resumes())).isEmpty();
    }

    @Test
    void vacancyRecordsWhyNoInstanceWasChosen() {
        scenario.cordons(c);
        b.electable(false).checksIn();
        scenario.at(120_000).tick();

        assertThat(scenario.lastChange().kind()).isEqualTo(ChangeKind.VACATED);
        assertThat(scenario.ranking()).containsExactly("a LOST", "b LOST", "c LOST");

        c.checksIn();
        b.checksIn();
        scenario.pauses();
        scenario.at(240_000).tick();
        a.incarnation(0xA2).checksIn();
        assertThat(scenario.view().lastChange().orElseThrow().kind()).isEqualTo(ChangeKind.VACATED);
    }

    @Test
    void validityDuringADrainNeverExceedsTheTtlLessItsMargin() {
        scenario.failsOverTo(b);
        scenario.set(PoolScenario.timing(1_000, 9_000));

        a.holding(1).checksIn().isDraining(1, 9_000 - 900, PoolScenario.TTL);
    }

    @Test
    void newIncarnationAfterAVoluntaryDrainContinuesAtOnce() {
        a.holding(1).electable(false).checksIn();

        a.incarnation(0xA2).naming(a).checksIn().isPrimary(2);
    }

    @Test
    void newIncarnationAfterAForcedDrainDoesNotContinue() {
        scenario.failsOverTo(b);
        b.leaves();

        a.incarnation(0xA2).naming(a).checksIn().isStandby(RoleReason.YIELDED);

        scenario.is("DESIGNATED c");
    }

    @Test
    void deletedPoolHasNoHistory() {
        scenario.pauses();
        scenario.operates(new Operation.Delete());
        assertThat(scenario.machine.history(PoolScenario.POOL).orElseThrow())
                .extracting(Change::kind)
                .containsExactly(ChangeKind.POOL_DELETED);
        assertThat(scenario.view().lastChange()).isEmpty();
        assertThat(scenario.view().pause()).isEmpty();
    }

    private String whyUnfit(TestInstance target) {
        CommandResult.Rejected rejected = (CommandResult.Rejected) scenario.failsOverTo(target)
                .isRejected(RejectionReason.UNFIT_TARGET)
                .commandResult();
        return rejected.violations().get(0).value();
    }

    private static OptionalLong within(ReceivedResponse receivedResponse) {
        return ((CommandResult.OperationAccepted) receivedResponse.commandResult()).withinMillis();
    }
}
