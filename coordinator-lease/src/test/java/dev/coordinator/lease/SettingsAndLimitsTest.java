package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.CommandResult.RejectionReason;
import dev.coordinator.lease.CommandResult.Violation;
import dev.coordinator.lease.LeaseStateMachine.ClusterLimits;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Settings of a pool, its creation and removal, and the limits. */
final class SettingsAndLimitsTest {

    private final PoolScenario scenario = new PoolScenario();
    private final TestInstance a = scenario.a;
    private final TestInstance b = scenario.b;

    @Test
    void previewReturnsTheResultOfAChangeAndChangesNothing() {
        SettingsOverrides change = PoolScenario.timing(1_000, 3_000);
        StateSnapshot before = scenario.machine.snapshot();

        CommandResult preview = scenario.machine.previewSettings(PoolScenario.POOL, change);

        assertThat(scenario.machine.snapshot()).isEqualTo(before);
        assertThat(preview).isEqualTo(scenario.set(change).commandResult());
    }

    @Test
    void newSettingsNeverShortenALease() {
        a.checksIn();

        scenario.at(10_000).set(PoolScenario.timing(1_000, 3_000));
        scenario.is("HELD a 1 until 120000");
        scenario.at(20_000);
        a.holding(1).checksIn().isPrimary(1, 2_700).checksInIn(1_000);
        scenario.is("HELD a 1 until 120000").at(118_000);
        a.holding(1).checksIn().isPrimary(1, 2_700);
        scenario.is("HELD a 1 until 121000");
    }

    @Test
    void longerTtlCountsFromTheNextRenewal() {
        a.checksIn();

        scenario.set(PoolScenario.timing(30_000, 600_000));

        scenario.is("HELD a 1 until 120000").at(30_000);
        a.holding(1).checksIn().isPrimary(1, 540_000);
        scenario.is("HELD a 1 until 630000");
    }

    @Test
    void marginRoundsUp() {
        CommandResult commandResult =
                scenario.set(PoolScenario.timing(100, 301)).commandResult();

        assertThat(((CommandResult.SettingsApplied) commandResult).settings().safetyMarginMillis())
                .isEqualTo(31);
    }

    @Test
    void changeKeepsTheSettingsThatItDoesNotName() {
        scenario.set(PoolScenario.timing(1_000, 9_000));

        CommandResult commandResult = scenario.set(PoolScenario.bootstrap(2, 0)).commandResult();

        assertThat(((CommandResult.SettingsApplied) commandResult).settings())
                .isEqualTo(SettingsOverrides.NONE
                        .with(PoolSetting.CHECK_IN_INTERVAL, 1_000)
                        .with(PoolSetting.LEASE_TTL, 9_000)
                        .with(PoolSetting.SAFETY_MARGIN, 900)
                        .with(PoolSetting.RETENTION, PoolScenario.RETENTION)
                        .with(PoolSetting.FLAP_WINDOW, 600_000)
                        .with(PoolSetting.MIN_CANDIDATES, 2)
                        .with(PoolSetting.BOOTSTRAP_WAIT, 0)
                        .with(PoolSetting.DRAIN_TIMEOUT, 60_000)
                        .with(PoolSetting.FAILBACK, 0)
                        .with(PoolSetting.HOLD_DOWN, 300_000)
                        .effective());
    }

    @Test
    void invalidSettingsAreRejectedWithEveryViolatedRule() {
        a.checksIn();
        SettingsOverrides bad = SettingsOverrides.NONE
                .with(PoolSetting.CHECK_IN_INTERVAL, 99)
                .with(PoolSetting.LEASE_TTL, 0)
                .with(PoolSetting.SAFETY_MARGIN, -1)
                .with(PoolSetting.RETENTION, Long.MAX_VALUE)
                .with(PoolSetting.FLAP_WINDOW, Long.MIN_VALUE)
                .with(PoolSetting.MIN_CANDIDATES, 0)
                .with(PoolSetting.BOOTSTRAP_WAIT, -1)
                .with(PoolSetting.DRAIN_TIMEOUT, 99)
                .with(PoolSetting.FAILBACK, 1)
                .with(PoolSetting.HOLD_DOWN, -1);

        ReceivedResponse receivedResponse = scenario.set(bad);

        receivedResponse.isRejected(RejectionReason.INVALID_SETTINGS);
        assertThat(((CommandResult.Rejected) receivedResponse.commandResult()).violations())
                .extracting(Violation::field)
                .contains(
                        "check_in_interval_ms",
                        "lease_ttl_ms",
                        "safety_margin_ms",
                        "retention_ms",
                        "flap_window_ms",
                        "min_candidates",
                        "bootstrap_wait_ms",
                        "drain_timeout_ms",
                        "hold_down_ms");
    }

    @Test
    void ttlBelowThreeIntervalsIsRejected() {
        scenario.set(PoolScenario.timing(1_000, 2_999)).isRejected(RejectionReason.INVALID_SETTINGS, "lease_ttl_ms");
        scenario.is("NO POOL");
    }

    @Test
    void retentionMustExceedTheTtl() {
        SettingsOverrides atTtl = SettingsOverrides.NONE.with(PoolSetting.RETENTION, PoolScenario.TTL);

        scenario.set(atTtl).isRejected(RejectionReason.INVALID_SETTINGS, "retention_ms");
    }

    @Test
    void poolWithoutABootstrapIsVacant() {
        scenario.set(PoolScenario.bootstrap(1, 0)).commandResult();

        scenario.is("VACANT");
    }

    @Test
    void poolWaitsForItsCandidatesBeforeTheFirstGrant() {
        scenario.set(PoolScenario.bootstrap(2, 0));

        a.checksIn().isStandby(RoleReason.BOOTSTRAPPING);
        scenario.c.electable(false).checksIn().isUnelectable();
        scenario.is("BOOTSTRAPPING");
        b.priority(-1).checksIn().isStandby(RoleReason.ANOTHER_DESIGNATED);
        scenario.is("DESIGNATED a");
        a.checksIn().isPrimary(1);
    }

    @Test
    void lastCandidateOfABootstrapIsGrantedWhenItIsTheBest() {
        scenario.set(PoolScenario.bootstrap(2, 0));
        a.checksIn();

        b.priority(1).checksIn().isPrimary(1);
    }

    @Test
    void bootstrapEndsAfterItsWait() {
        scenario.set(PoolScenario.bootstrap(3, 40_000));
        a.checksIn();

        scenario.at(39_999).tick().is("BOOTSTRAPPING");
        scenario.at(40_000).tick().is("DESIGNATED a");
    }

    @Test
    void bootstrapWithoutAWaitHasNoTimeLimit() {
        scenario.set(PoolScenario.bootstrap(2, 0));
        for (int i = 0; i < 100; i++) {
            scenario.at(i * 30_000L);
            a.checksIn().isStandby(RoleReason.BOOTSTRAPPING);
        }
    }

    @Test
    void bootstrapHappensOnlyBeforeTheFirstGrant() {
        a.checksIn();
        a.leaves();

        scenario.set(PoolScenario.bootstrap(3, 0));

        b.checksIn().isPrimary(2);
    }

    @Test
    void instanceIsForgottenAfterRetentionAndThePoolWithItsLastInstance() {
        a.electable(false).checksIn();
        scenario.at(10);
        b.electable(false).checksIn();
        scenario.newChanges();

        scenario.at(PoolScenario.RETENTION - 1).tick();
        assertThat(scenario.machine.instances()).isEqualTo(2);
        scenario.at(PoolScenario.RETENTION).tick();
        assertThat(scenario.machine.instances()).isEqualTo(1);
        scenario.at(PoolScenario.RETENTION + 9).tick().is("VACANT");
        scenario.at(PoolScenario.RETENTION + 10).tick().is("NO POOL").recorded("POOL_REMOVED NONE ->-");
        assertThat(scenario.machine.instances()).isZero();
        assertThat(scenario.machine.nextDue()).isEmpty();
    }

    @Test
    void instanceThatLeftIsRememberedForRetention() {
        a.checksIn();
        scenario.at(5_000);
        a.leaves();

        scenario.at(PoolScenario.RETENTION + 4_999).tick();
        a.checksIn().isSuperseded(RoleReason.LEFT);
        scenario.at(PoolScenario.RETENTION + 5_000).tick().is("NO POOL");
    }

    @Test
    void poolWithItsOwnSettingsStaysWithoutInstances() {
        scenario.set(PoolScenario.timing(1_000, 9_000));
        a.checksIn();

        scenario.at(2 * PoolScenario.RETENTION).tick().is("VACANT");

        assertThat(scenario.machine.instances()).isZero();
    }

    @Test
    void firstCheckInCreatesAPoolOnlyIfItMay() {
        a.onlyKnownPools().checksIn().isRejected(RejectionReason.UNKNOWN_POOL, "pool");
        scenario.is("NO POOL");
        b.checksIn().isPrimary(1);
        a.checksIn().isStandby(RoleReason.ANOTHER_HOLDS);
    }

    @Test
    void instancesOfAPoolAreLimited() {
        PoolScenario small = new PoolScenario(new ClusterLimits(1, 2, 0));
        small.a.checksIn();
        small.b.checksIn();

        ReceivedResponse refused = small.c.checksIn().isRejected(RejectionReason.LIMIT_REACHED, "instance_id");
        small.a.checksIn().isPrimary(1);

        assertThat(((CommandResult.Rejected) refused.commandResult()).violations())
                .containsExactly(new Violation("instance_id", "at most 2 instances per pool", "2"));
    }

    @Test
    void limitsAreTheSameOnEveryNodeAndAfterASnapshot() {
        LeaseStateMachine machine = new LeaseStateMachine();
        for (int i = 0; i < 1_000; i++) {
            assertThat(machine.apply(new EntryTimestamp(ClusterTime.ZERO, 0), List.of(bare(i)), change -> {}))
                    .doesNotHaveAnyElementsOfTypes(CommandResult.Rejected.class);
        }

        for (LeaseStateMachine each : List.of(machine, LeaseStateMachine.from(machine.snapshot()))) {
            assertThat(each.apply(new EntryTimestamp(ClusterTime.ZERO, 0), List.of(bare(1_000)), change -> {}))
                    .containsExactly(CommandResult.Rejected.of(
                            RejectionReason.LIMIT_REACHED, "instance_id", "at most 1000 instances per pool", "1000"));
        }
    }

    @Test
    void shorterRetentionMakesRoomAtOnceUnderOlderRules() {
        PoolScenario small = new PoolScenario(new LeaseStateMachine(new ClusterLimits(1, 2, 0), RulesVersion.V5));
        small.a.checksIn();
        small.b.checksIn();
        small.b.leaves();
        small.at(121_000);
        small.a.checksIn();
        small.c.checksIn().isRejected(RejectionReason.LIMIT_REACHED, "instance_id");

        small.set(retention(120_001));

        small.c.checksIn().isStandby(RoleReason.ANOTHER_HOLDS);
    }

    private static SettingsOverrides retention(long millis) {
        return SettingsOverrides.NONE.with(PoolSetting.RETENTION, millis);
    }

    private static Command bare(int number) {
        return new Command.CheckIn(
                PoolScenario.POOL,
                new InstanceId("i" + number),
                IncarnationId.BARE,
                List.of(),
                0,
                0,
                InstanceAttributes.DEFAULT,
                ReportedEpoch.UNSPECIFIED,
                false,
                true);
    }

    @Test
    void poolsAreLimited() {
        PoolScenario small = new PoolScenario(new ClusterLimits(1, 2, 0));
        small.a.checksIn();
        PoolName other = new PoolName("other");

        small.does(new Command.SetPoolSettings(other, SettingsOverrides.NONE, Requester.NONE))
                .isRejected(RejectionReason.LIMIT_REACHED, "pool");
        small.does(new Command.CheckIn(
                        other,
                        small.a.id(),
                        IncarnationId.BARE,
                        List.of(),
                        0,
                        0,
                        InstanceAttributes.DEFAULT,
                        ReportedEpoch.UNSPECIFIED,
                        false,
                        true))
                .isRejected(RejectionReason.LIMIT_REACHED, "pool");
    }

    @Test
    void extremeNumbersAreAccepted() {
        a.seq(Long.MAX_VALUE).priority(Integer.MIN_VALUE).checksIn().isPrimary(1);
        a.seq(Long.MAX_VALUE).checksIn().isRejected(RejectionReason.STALE_SEQUENCE);
        b.priority(Integer.MAX_VALUE).echoing(Long.MIN_VALUE).checksIn().isStandby(RoleReason.ANOTHER_HOLDS);
        scenario.does(new Command.Renewal(new RenewalHandle(Long.MAX_VALUE), Long.MIN_VALUE, ReportedEpoch.UNSPECIFIED))
                .isRejected(RejectionReason.UNKNOWN_HANDLE);
    }

    @Test
    void rulesOnTwoFieldsAreReportedTogetherWithRulesOnOne() {
        SettingsOverrides bad = SettingsOverrides.NONE
                .with(PoolSetting.CHECK_IN_INTERVAL, 50)
                .with(PoolSetting.LEASE_TTL, 140)
                .with(PoolSetting.SAFETY_MARGIN, 91)
                .with(PoolSetting.RETENTION, 140);

        scenario.set(bad)
                .isRejected(
                        RejectionReason.INVALID_SETTINGS,
                        "check_in_interval_ms",
                        "lease_ttl_ms",
                        "safety_margin_ms",
                        "retention_ms");
    }

    @Test
    void extremeSettingsAreRejectedWithoutOverflow() {
        for (long extreme : List.of(Long.MIN_VALUE, Long.MAX_VALUE)) {
            OptionalLong value = OptionalLong.of(extreme);
            SettingsOverrides bad = SettingsOverrides.NONE
                    .with(PoolSetting.CHECK_IN_INTERVAL, value)
                    .with(PoolSetting.LEASE_TTL, value)
                    .with(PoolSetting.SAFETY_MARGIN, value)
                    .with(PoolSetting.RETENTION, value)
                    .with(PoolSetting.FLAP_WINDOW, value)
                    .with(PoolSetting.BOOTSTRAP_WAIT, value)
                    .with(PoolSetting.DRAIN_TIMEOUT, value)
                    .with(PoolSetting.HOLD_DOWN, value);
            assertThat(((CommandResult.Rejected) scenario.set(bad).commandResult()).violations())
                    .hasSizeGreaterThanOrEqualTo(6);
        }
        scenario.set(PoolScenario.timing(Long.MAX_VALUE, 120_000))
                .isRejected(RejectionReason.INVALID_SETTINGS, "check_in_interval_ms");
    }

    @Test
    void shorterTtlTakesEffectAtItsNewDeadline() {
        a.checksIn();
        b.checksIn();

        scenario.at(10).set(PoolScenario.timing(1_000, 3_000));

        assertThat(scenario.machine.nextDue().orElseThrow().millis()).isLessThanOrEqualTo(3_000);
        scenario.at(3_000).tick();
        assertThat(scenario.instance(b).live()).isFalse();
    }
}
