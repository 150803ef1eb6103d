package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.Trigger;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.CommandResult.RejectionReason;
import dev.coordinator.lease.LeaseStateMachine.ClusterLimits;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import dev.coordinator.lease.Recovery.PossiblyGrantedEpochs;
import dev.coordinator.lease.StateSnapshot.PoolSnapshot;
import dev.coordinator.testing.SearchDepth;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Recovery from a state that may miss the latest grants: nothing is granted for a while, and epochs continue above all
 * of them.
 */
@Tag("search")
final class RecoveryTest {

    private static final long WALL = 1_800_000_000_000L;
    private static final long DAY = 86_400_000;
    private static final long QUIET_UNTIL = 30_000 + ClusterLimits.MAX_LEASE_MILLIS;
    private static final Requester OPERATOR = PoolScenario.OPERATOR;

    @Test
    void nothingIsGrantedForAsLongAsAnyLeaseCanLast() {
        PoolScenario after = recovered(new Recovery(WALL, 0, false, OPERATOR));
        TestInstance a = after.a.seq(100);
        after.is("QUIET until " + QUIET_UNTIL);

        after.at(31_000);
        a.holding(1).checksIn().isStandby(RoleReason.EPOCH_ENDED);
        a.holding(0).checksIn().isStandby(RoleReason.QUIET);
        after.at(QUIET_UNTIL - 1);
        a.checksIn().isStandby(RoleReason.QUIET);
        after.at(QUIET_UNTIL).tick().is("DESIGNATED a");
        a.checksIn().isPrimary(WALL * 1000 + 1);
        assertThat(after.lastChange().cause()).isEqualTo(ChangeCause.RECOVERED);
    }

    @Test
    void poolsThatTheStateDoesNotKnowAreQuietToo() {
        PoolScenario after = recovered(new Recovery(WALL, 0, false, OPERATOR));
        after.at(31_000);
        Command.CheckIn lost = new Command.CheckIn(
                new PoolName("made-after-the-backup"),
                after.b.id(),
                IncarnationId.BARE,
                java.util.List.of(),
                0,
                0,
                InstanceAttributes.DEFAULT,
                ReportedEpoch.UNSPECIFIED,
                false,
                true);

        after.does(lost).isStandby(RoleReason.QUIET);

        after.at(QUIET_UNTIL);
        after.does(lost).isPrimary(WALL * 1000 + 1);
    }

    @Test
    void epochsContinueAboveTheOneThatTheOperatorNames() {
        PoolScenario after = recovered(new Recovery(WALL, WALL * 2000, true, OPERATOR));
        after.at(31_000);
        after.a.seq(100).checksIn().isPrimary(WALL * 2000 + 1);
    }

    @Test
    void unsafeNowGrantsAtOnce() {
        PoolScenario after = recovered(new Recovery(WALL, 0, true, OPERATOR));
        after.at(31_000);

        after.a.seq(100).checksIn().isPrimary(WALL * 1000 + 1);

        assertThat(after.lastChange().trigger()).isEqualTo(Trigger.requestedBy(OPERATOR, ChangeCause.UNSAFE_NOW));
    }

    @Test
    void operatorCanEndTheQuietTimeOfOnePool() {
        PoolScenario after = recovered(new Recovery(WALL, 0, false, OPERATOR));
        after.at(31_000);
        after.a.seq(100).checksIn();
        after.failsOverTo(after.a).isRejected(RejectionReason.POOL_QUIET, "unsafe_now");

        after.operates(new Operation.Failover(Optional.of(after.a.id()), true)).isAccepted("-", "a");

        after.a.checksIn().isPrimary(WALL * 1000 + 1);
    }

    @Test
    void handlesFromBeforeTheRecoveryAreUnknown() {
        PoolScenario before = held();
        Recovery recovery = new Recovery(WALL, 0, true, OPERATOR);
        LeaseStateMachine machine = LeaseStateMachine.from(snapshot(recovery.recover(before.machine.snapshot())));

        CommandResult renewal = machine.apply(
                        new EntryTimestamp(new ClusterTime(31_000), WALL),
                        java.util.List.of(new Command.Renewal(new RenewalHandle(1), 1_000, ReportedEpoch.UNSPECIFIED)),
                        change -> {})
                .get(0);

        new ReceivedResponse(renewal).isRejected(RejectionReason.UNKNOWN_HANDLE);
        PoolScenario after = new PoolScenario(machine);
        after.at(31_000);
        assertThat(after.a.seq(100).checksIn().answer().renewalHandle().number())
                .isGreaterThan(WALL * 1000);
    }

    @ParameterizedTest
    @ValueSource(longs = {WALL + 1, WALL + 30 * DAY, EntryTimestamp.LIMIT_MILLIS - 1})
    void clockOfALeaderThatWasAheadHasNoEffect(long aheadMillis) {
        LeaseStateMachine machine = held().machine;
        machine.apply(new EntryTimestamp(machine.time(), aheadMillis), java.util.List.of(), change -> {});
        StateSnapshot stored = machine.snapshot();

        assertThat(stored.newestWallMillis()).isEqualTo(aheadMillis);
        for (long saved : new long[] {WALL - DAY, aheadMillis}) {
            StateSnapshot recovered = restored(stored, saved, WALL);
            assertThat(recovered.lastEpoch()).isEqualTo(WALL * 1000);
            assertThat(recovered.newestWallMillis()).isEqualTo(WALL);
        }
    }

    @Test
    void timeOfTheLastEntryFollowsAClockThatWasSetBack() {
        LeaseStateMachine machine = held().machine;
        machine.apply(new EntryTimestamp(machine.time(), WALL + DAY), java.util.List.of(), change -> {});
        machine.apply(new EntryTimestamp(machine.time(), WALL), java.util.List.of(), change -> {});

        assertThat(machine.lastWallMillis()).isEqualTo(WALL);
        assertThat(machine.snapshot().newestWallMillis()).isEqualTo(WALL + DAY);
    }

    /** The lost cluster was restored at {@code WALL}, and has issued a billion numbers after its backup. */
    @ParameterizedTest
    @ValueSource(longs = {0, 1_000, WALL - DAY, WALL, WALL + 1, WALL + 60_000})
    void clockThatIsBehindRepeatsNoNumber(long behindMillis) {
        StateSnapshot stored = restored(held().machine.snapshot(), WALL, WALL);

        StateSnapshot recovered = restored(stored, WALL + DAY, behindMillis);

        assertThat(recovered.lastEpoch()).isGreaterThan(stored.lastEpoch() + 1_000_000_000);
        assertThat(recovered.lastHandle()).isGreaterThan(stored.lastHandle() + 1_000_000_000);
        assertThat(recovered.lastNonce()).isGreaterThan(stored.lastNonce() + 1_000_000_000);
    }

    /** The lost cluster was restored by a clock that was 30 days ahead. The real time passes its epochs meanwhile. */
    @Test
    void eachRestoreOfOneBackupBeginsAboveThePreviousOne() {
        StateSnapshot stored = restored(held().machine.snapshot(), WALL, WALL + 30 * DAY);
        long previous = stored.lastEpoch();

        for (int day = 1; day <= 100; day++) {
            long next = restored(stored, WALL + DAY, WALL + day * DAY).lastEpoch();
            assertThat(next).as("on day %d", day).isGreaterThanOrEqualTo(previous + DAY);
            previous = next;
        }
        assertThat(previous).as("the clock has caught up").isEqualTo((WALL + 100 * DAY) * 1000);
    }

    /** The operator restores with a clock that is behind, corrects it, and begins again. */
    @ParameterizedTest
    @ValueSource(longs = {-DAY, 1, 60_000, 3_600_000, DAY, 100 * DAY})
    void aLaterClockNeverGivesLowerEpochs(long savedAfterMillis) {
        StateSnapshot stored = restored(held().machine.snapshot(), WALL, WALL);
        long previous = stored.lastEpoch();

        for (long wall = WALL - DAY; wall < WALL + 2 * DAY; wall += 600_000) {
            long next = restored(stored, WALL + savedAfterMillis, wall).lastEpoch();
            assertThat(next).as("at %d", wall).isGreaterThanOrEqualTo(previous);
            previous = next;
        }
    }

    private static StateSnapshot restored(StateSnapshot stored, long savedMillis, long wallMillis) {
        return snapshot(new Recovery(wallMillis, 0, false, OPERATOR).recover(stored, savedMillis));
    }

    /**
     * As after an operator named an epoch far above the wall clock: a gap skips what was granted between the backup and
     * the loss.
     */
    @Test
    void epochsAboveTheWallClockAreSkipped() {
        long floor = WALL * 1000 + (1L << 45);
        StateSnapshot second = snapshot(new Recovery(WALL, floor, false, OPERATOR)
                .recover(held().machine.snapshot()));
        StateSnapshot third = snapshot(new Recovery(WALL + 1, 0, false, OPERATOR).recover(second));

        assertThat(second.lastEpoch()).isEqualTo(floor);
        assertThat(third.lastEpoch()).isEqualTo(floor + (1L << 40) + WALL + 1);
        assertThat(third.possiblyGrantedEpochs()).contains(new PossiblyGrantedEpochs(floor, floor + (1L << 40)));
    }

    /** The wall clock gives exactly the epoch that was granted last. */
    @Test
    void epochAtTheWallClockIsSkipped() {
        long floor = (WALL + 1) * 1000;
        StateSnapshot second = snapshot(new Recovery(WALL, floor, false, OPERATOR)
                .recover(held().machine.snapshot()));
        StateSnapshot third = snapshot(new Recovery(WALL + 1, 0, false, OPERATOR).recover(second));

        assertThat(third.lastEpoch()).isEqualTo(floor + (1L << 40) + WALL + 1);
    }

    @Test
    void epochAboveTheJsonLimitIsRejected() {
        StateSnapshot stored = held().machine.snapshot();
        assertThat(violations(new Recovery(WALL, LeaseEpoch.LIMIT - 1, false, OPERATOR).recover(stored)))
                .isEqualTo("next_epoch");
        assertThat(violations(new Recovery(Long.MAX_VALUE, 0, false, OPERATOR).recover(stored)))
                .isEqualTo("next_epoch");
        assertThat(violations(new Recovery(WALL, -1, false, OPERATOR).recover(stored)))
                .isEqualTo("epoch_floor");
        assertThat(violations(new Recovery(WALL, LeaseEpoch.LIMIT - (1L << 32), false, OPERATOR).recover(stored)))
                .isEqualTo("next_epoch");
        assertThat(new Recovery(WALL, LeaseEpoch.LIMIT - (1L << 32) - 1, false, OPERATOR).recover(stored))
                .isInstanceOf(Recovery.RecoveryResult.Recovered.class);
    }

    @Test
    void poolThatNeverHadAPrimaryWaitsForItsCandidatesAfterTheQuietTime() {
        PoolScenario before = new PoolScenario();
        before.set(PoolScenario.bootstrap(2, 0));
        before.a.checksIn().isStandby(RoleReason.BOOTSTRAPPING);
        PoolScenario after = new PoolScenario(LeaseStateMachine.from(
                snapshot(new Recovery(WALL, 0, false, OPERATOR).recover(before.machine.snapshot()))));
        after.at(ClusterLimits.MAX_LEASE_MILLIS);

        after.a.seq(100).checksIn().isStandby(RoleReason.BOOTSTRAPPING);

        after.b.checksIn().isStandby(RoleReason.ANOTHER_DESIGNATED);
    }

    @Test
    void deletedNameIsQuietAsLongAsAnUnknownOne() {
        PoolScenario before = held();
        before.operates(new Operation.Delete());

        PoolScenario after = new PoolScenario(LeaseStateMachine.from(
                snapshot(new Recovery(WALL, 0, false, OPERATOR).recover(before.machine.snapshot()))));

        after.is("NO POOL").at(150_000);
        after.a.incarnation(0xA2).checksIn().isStandby(RoleReason.QUIET);
        after.is("QUIET until " + QUIET_UNTIL);
    }

    @Test
    void deletedNameThatIsInUseAgainIsKept() {
        PoolScenario before = new PoolScenario();
        before.a.checksIn();
        before.operates(new Operation.Delete());
        before.b.checksIn().isStandby(RoleReason.POOL_DELETED);

        PoolScenario after = new PoolScenario(LeaseStateMachine.from(
                snapshot(new Recovery(WALL, 0, false, OPERATOR).recover(before.machine.snapshot()))));

        after.is("QUIET until " + ClusterLimits.MAX_LEASE_MILLIS);
        assertThat(after.machine.instances()).isOne();
    }

    @Test
    void grantThatARecoveryEndsIsRecorded() {
        PoolScenario before = new PoolScenario();
        before.a.checksIn().isPrimary(1);

        StateSnapshot snapshot = snapshot(new Recovery(WALL, 0, false, OPERATOR).recover(before.machine.snapshot()));

        List<Change> history =
                LeaseStateMachine.from(snapshot).history(PoolScenario.POOL).orElseThrow();
        Change last = history.get(history.size() - 1);
        assertThat(last.from()).contains(before.a.id());
        assertThat(last.epoch()).isEqualTo(1);
    }

    /**
     * The random walks reach pauses, cordons, dual claims, duplicate ids, drains, deletions and every other part of a
     * state.
     */
    @Test
    void recoveryChangesNothingElseInAnyState() {
        int compared = 0;
        for (long seed = 1; seed <= SearchDepth.times(20); seed++) {
            RandomWalk randomWalk = new RandomWalk(seed);
            LeaseStateMachine machine = new LeaseStateMachine();
            for (int step = 0; step < 100; step++) {
                EntryTimestamp entryTimestamp = randomWalk.next(machine);
                List<Command> commands = randomWalk.commands();
                randomWalk.answered(commands, machine.apply(entryTimestamp, commands, change -> {}));
            }
            StateSnapshot stored = machine.snapshot();
            StateSnapshot after = LeaseStateMachine.from(
                            snapshot(new Recovery(WALL, 0, false, OPERATOR).recover(stored)))
                    .snapshot();
            RecoveryComparison.check(stored, after, WALL);
            compared += stored.pools().size();
        }
        assertThat(compared).isGreaterThan(SearchDepth.times(20));
    }

    @Test
    void comparisonFindsWhatARecoveryLoses() {
        PoolScenario scenario = held();
        scenario.a.incarnation(0xA2).checksIn();
        scenario.operates(new Operation.Pause(OptionalLong.of(90_000)));
        StateSnapshot stored = scenario.machine.snapshot();
        PoolSnapshot pool = stored.pools().get(0);
        StateSnapshot paused = snapshot(new Recovery(WALL, 0, false, OPERATOR).recover(stored));
        PoolSnapshot kept = paused.pools().get(0);

        StateSnapshot resumed = with(
                paused,
                new PoolSnapshot(
                        kept.name(),
                        kept.settingsOverrides(),
                        kept.leaseState(),
                        kept.lastPrimary(),
                        kept.primaryLastCheckIn(),
                        Optional.empty(),
                        kept.scheduledSwitchover(),
                        kept.failbackNotBefore(),
                        kept.dualClaims(),
                        kept.history(),
                        kept.instances(),
                        PoolCheckpoints.NONE,
                        StatedLease.NONE,
                        PoolJobState.NONE,
                        PoolShare.NONE,
                        FailedTerms.NONE,
                        GiveWayMoves.NONE));
        StateSnapshot empty = with(
                paused,
                new PoolSnapshot(
                        kept.name(),
                        kept.settingsOverrides(),
                        kept.leaseState(),
                        kept.lastPrimary(),
                        kept.primaryLastCheckIn(),
                        kept.pause(),
                        kept.scheduledSwitchover(),
                        kept.failbackNotBefore(),
                        kept.dualClaims(),
                        kept.history(),
                        List.of(),
                        PoolCheckpoints.NONE,
                        StatedLease.NONE,
                        PoolJobState.NONE,
                        PoolShare.NONE,
                        FailedTerms.NONE,
                        GiveWayMoves.NONE));

        assertThat(pool.instances()).isNotEmpty();
        RecoveryComparison.check(stored, paused, WALL);
        assertThatExceptionOfType(AssertionError.class)
                .isThrownBy(() -> RecoveryComparison.check(stored, resumed, WALL))
                .withMessageContaining("pools.pool.pause");
        assertThatExceptionOfType(AssertionError.class)
                .isThrownBy(() -> RecoveryComparison.check(stored, empty, WALL))
                .withMessageContaining("pools.pool.instances.a");
        assertThatExceptionOfType(AssertionError.class)
                .isThrownBy(() -> RecoveryComparison.check(stored, with(paused), WALL))
                .withMessageContaining("pools.pool");
    }

    private static StateSnapshot with(StateSnapshot snapshot, PoolSnapshot... pools) {
        return new StateSnapshot(
                snapshot.time(),
                snapshot.newestWallMillis(),
                snapshot.quietUntil(),
                snapshot.rules(),
                snapshot.lastEpoch(),
                snapshot.lastHandle(),
                snapshot.lastNonce(),
                snapshot.possiblyGrantedEpochs(),
                snapshot.policy(),
                List.of(pools));
    }

    private static PoolScenario recovered(Recovery recovery) {
        return new PoolScenario(
                LeaseStateMachine.from(snapshot(recovery.recover(held().machine.snapshot()))));
    }

    private static PoolScenario held() {
        PoolScenario scenario = new PoolScenario();
        scenario.a.checksIn().isPrimary(1);
        scenario.at(30_000);
        scenario.a.holding(1).checksIn().isPrimary(1);
        return scenario;
    }

    private static StateSnapshot snapshot(Recovery.RecoveryResult outcome) {
        return ((Recovery.RecoveryResult.Recovered) outcome).snapshot();
    }

    private static String violations(Recovery.RecoveryResult outcome) {
        return ((Recovery.RecoveryResult.Unrecoverable) outcome)
                .violations()
                .get(0)
                .field();
    }
}
