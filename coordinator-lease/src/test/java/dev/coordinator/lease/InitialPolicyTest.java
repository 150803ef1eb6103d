package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The cap of the TTL and the first epoch of a new cluster. */
final class InitialPolicyTest {

    private static final long NOW_MILLIS = 1_800_000_000_000L;
    private static final long HOUR = 3_600_000;

    private final LeaseStateMachine machine = new LeaseStateMachine();
    private long wallMillis = NOW_MILLIS;

    @Test
    void restoreOfANewClusterWaitsTenMinutes() {
        begin(RulesVersion.V10, false);

        assertThat(restoreWaitMillis()).isEqualTo(600_000);
        assertThat(machine.snapshot().lastEpoch()).isZero();
    }

    @Test
    void longerTtlIsRefusedWithTheCommandThatPermitsIt() {
        begin(RulesVersion.V10, false);
        assertThat(setTtl(HOUR).toString()).contains("`coordctl cluster cap-ttl 60m` raises it");

        assertThat(change(new PolicyChange.CapTtl(HOUR))).isEqualTo(CommandResult.BARRIER_PASSED);

        assertThat(setTtl(HOUR)).isInstanceOf(CommandResult.SettingsApplied.class);
        assertThat(restoreWaitMillis()).isEqualTo(HOUR);
    }

    @Test
    void lateConfirmationOfALowerCapDoesNotShortenTheWait() {
        begin(RulesVersion.V10, false);
        change(new PolicyChange.CapTtl(HOUR));

        change(new PolicyChange.ConfirmTtlCap(TtlCap.INITIAL_MILLIS));

        assertThat(restoreWaitMillis()).isEqualTo(HOUR);
    }

    @Test
    void releasedRulesNeitherRaiseACapNorCountFromTheClock() {
        begin(RulesVersion.V9, true);

        assertThat(change(new PolicyChange.CapTtl(HOUR)).toString()).contains("a cap can't be raised");
        assertThat(setTtl(HOUR).toString()).contains("TTL cap").doesNotContain("cap-ttl");
        assertThat(machine.snapshot().lastEpoch()).isZero();
    }

    @Test
    void automaticClusterCountsFromTheClockAndNeverBack() {
        begin(RulesVersion.V10, true);
        wallMillis -= HOUR;
        change(new PolicyChange.AssumePredecessor());

        StateSnapshot state = machine.snapshot();
        assertThat(List.of(state.lastEpoch(), state.lastHandle(), state.lastNonce()))
                .containsOnly(1000 * NOW_MILLIS);
    }

    @Test
    void developmentClusterCountsFromTheClockAndWaitsForNoLease() {
        apply(new Command.RaiseRules(RulesVersion.V11));
        new InitialPolicy(TtlCap.INITIAL_MILLIS, false, true).commands().forEach(this::apply);

        assertThat(machine.snapshot().lastEpoch()).isEqualTo(1000 * NOW_MILLIS);
        assertThat(machine.policy().predecessorEnd()).isEmpty();
    }

    @Test
    void absurdClockLeavesRoomForEpochs() {
        wallMillis = Long.MAX_VALUE / 2;
        begin(RulesVersion.V10, true);

        assertThat(machine.snapshot().lastEpoch()).isBetween(1000 * NOW_MILLIS, LeaseEpoch.LIMIT / 2);
    }

    private void begin(RulesVersion rules, boolean mayHavePredecessor) {
        apply(new Command.RaiseRules(rules));
        new InitialPolicy(TtlCap.INITIAL_MILLIS, mayHavePredecessor, false)
                .commands()
                .forEach(this::apply);
    }

    private long restoreWaitMillis() {
        return machine.policy().ttlCap().restoreWaitMillis(machine.time());
    }

    private CommandResult setTtl(long millis) {
        return machine.previewSettings(
                new PoolName("orders"), SettingsOverrides.NONE.with(PoolSetting.LEASE_TTL, millis));
    }

    private CommandResult change(PolicyChange change) {
        return apply(new Command.ChangePolicy(change, Requester.NONE));
    }

    private CommandResult apply(Command command) {
        return machine.apply(new EntryTimestamp(ClusterTime.ZERO, wallMillis), List.of(command), change -> {})
                .get(0);
    }
}
