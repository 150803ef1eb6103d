package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.LeaseStateMachine.ClusterLimits;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import dev.coordinator.server.replication.codec.SnapshotCodec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Version of the lease rules: a part of the state; each correction is active from its version on. */
final class RulesVersionTest {

    private static final Command NEWEST = new Command.RaiseRules(RulesVersion.latest());

    @Test
    void versionOnlyRises() {
        PoolScenario scenario = by(RulesVersion.V1);

        scenario.does(NEWEST);
        assertThat(scenario.machine.rules()).isEqualTo(RulesVersion.latest());

        scenario.does(new Command.RaiseRules(RulesVersion.V1));
        assertThat(scenario.machine.rules()).isEqualTo(RulesVersion.latest());
    }

    @Test
    void unknownVersionIsRejected() {
        assertThat(RulesVersion.of(RulesVersion.latestNumber())).isEqualTo(RulesVersion.latest());
        assertThatThrownBy(() -> RulesVersion.of(RulesVersion.latestNumber() + 1))
                .hasMessage("this release supports versions 1 to 11 of the lease rules, not version 12");
    }

    @Test
    void newClusterStartsWithTheNewestRulesAndAnExistingOneDoesNot() {
        LeaseStateMachine machine = new LeaseStateMachine();
        assertThat(machine.initialCommand()).contains(NEWEST);

        machine.apply(new EntryTimestamp(ClusterTime.ZERO, 1), List.of(), change -> {});

        assertThat(machine.initialCommand()).isEmpty();
        assertThat(LeaseStateMachine.from(machine.snapshot()).initialCommand()).isEmpty();
        assertThat(machine.rules()).isEqualTo(RulesVersion.V1);
    }

    @ParameterizedTest
    @EnumSource
    void snapshotAndRecoveryKeepTheVersion(RulesVersion version) throws IOException {
        PoolScenario scenario = by(version);
        scenario.at(1).a.checksIn();
        StateSnapshot snapshot = scenario.machine.snapshot();

        ByteArrayOutputStream out = new ByteArrayOutputStream();
        SnapshotCodec.write(snapshot, out);

        assertThat(SnapshotCodec.read(new ByteArrayInputStream(out.toByteArray()))
                        .state())
                .isEqualTo(snapshot);
        assertThat(LeaseStateMachine.from(snapshot).rules()).isEqualTo(version);
        Recovery.RecoveryResult recovered = new Recovery(1L << 41, 0, false, Requester.NONE).recover(snapshot);
        assertThat(((Recovery.RecoveryResult.Recovered) recovered).snapshot().rules())
                .isEqualTo(version);
    }

    /**
     * An instance that crashes every 15 s isn't healthy for the hold-down, whichever predecessors it certifies dead.
     */
    @ParameterizedTest
    @EnumSource
    void newProcessInterruptsTheHoldDownFromVersion2(RulesVersion version) {
        PoolScenario scenario = by(version);
        scenario.set(PoolScenario.failback(50_000));
        scenario.a.checksIn().isPrimary(1);
        TestInstance b = scenario.b.priority(5);
        b.checksIn();
        for (int incarnation = 1; incarnation <= 3; incarnation++) {
            scenario.at(incarnation * 15_000L);
            TestInstance next = b.incarnation(0xB1 + incarnation).priority(5);
            next.naming(b).checksIn();
            b = next;
            scenario.a.holding(1).checksIn();
        }

        scenario.at(50_000).tick();
        assertThat(scenario.leaseState()).startsWith(version == RulesVersion.V1 ? "DRAINING a" : "HELD a");
        assertThat(scenario.instance(b).liveForMillis()).isEqualTo(version == RulesVersion.V1 ? 50_000 : 5_000);

        scenario.at(75_000);
        b.checksIn();
        scenario.a.holding(1).checksIn();
        scenario.at(95_000).tick();
        assertThat(scenario.leaseState()).startsWith("DRAINING a");
    }

    @ParameterizedTest
    @EnumSource
    void lateCheckInOfAReplacedProcessIsNoDuplicateFromVersion2(RulesVersion version) {
        PoolScenario scenario = by(version);
        TestInstance old = scenario.a;
        old.checksIn();
        Command late = old.checkIn();
        old.checksIn();
        old.incarnation(0xA2).naming(old).checksIn();
        scenario.newChanges();

        scenario.does(late);
        assertThat(scenario.newChanges()).hasSize(version == RulesVersion.V1 ? 1 : 0);
        assertThat(scenario.instance(old).duplicateId().isPresent()).isEqualTo(version == RulesVersion.V1);
    }

    @Test
    void replacedProcessThatIsAliveIsFoundEvenAfterALateCheckIn() {
        PoolScenario scenario = new PoolScenario();
        TestInstance old = scenario.a;
        Command late = old.checkIn();
        old.checksIn();
        old.incarnation(0xA2).naming(old).checksIn();
        scenario.newChanges();

        scenario.does(late);
        old.checksIn().isSuperseded(RoleReason.REPLACED);

        scenario.recorded("DUPLICATE_ID NONE a>a");
    }

    @Test
    void lateCheckInsOfTheLatestSixteenProcessesAreRecognized() {
        PoolScenario scenario = new PoolScenario();
        TestInstance first = scenario.a;
        first.checksIn();
        TestInstance last = first;
        for (int incarnation = 1; incarnation <= IncarnationHistory.MAX_REPLACED; incarnation++) {
            TestInstance next = first.incarnation(0xA1 + incarnation);
            next.naming(last).checksIn();
            last = next;
        }
        scenario.newChanges();

        first.seq(1).checksIn().isSuperseded(RoleReason.REPLACED);
        assertThat(scenario.newChanges()).isEmpty();

        first.incarnation(0xFF).naming(last).checksIn();
        scenario.newChanges();
        first.seq(1).checksIn().isSuperseded(RoleReason.REPLACED);
        scenario.recorded("DUPLICATE_ID NONE a>a");
    }

    /** The lease has just ended, but the application has had no primary since its last check-in. */
    @ParameterizedTest
    @EnumSource
    void historyRecordsTheSilenceOfThePreviousPrimaryFromVersion2(RulesVersion version) {
        PoolScenario scenario = by(version);
        scenario.at(1_000).a.checksIn().isPrimary(1);
        scenario.at(31_000).a.holding(1).checksIn();
        scenario.at(120_000).b.checksIn();
        scenario.newChanges();

        scenario.at(151_000).tick();
        scenario.at(151_073).b.checksIn().isPrimary(2);

        long known = version == RulesVersion.V1 ? 0 : 1;
        assertThat(scenario.newChanges())
                .extracting(Change::kind, Change::vacantForMillis, Change::previousSilentForMillis)
                .containsExactly(
                        tuple(ChangeKind.VACATED, 0L, 120_000 * known),
                        tuple(ChangeKind.DESIGNATED, 0L, 0L),
                        tuple(ChangeKind.GRANTED, 73L, 120_073 * known));
    }

    /** Check-ins of a new process are no sign of life of the process that holds the lease. */
    @Test
    void silenceOfAPrimaryIsNotEndedByItsNextProcess() {
        PoolScenario scenario = new PoolScenario();
        scenario.at(1_000).a.checksIn().isPrimary(1);
        TestInstance next = scenario.a.incarnation(0xA2);
        long nonce = scenario.at(6_000).a.incarnation(0xA2).checksIn().answer().nonce();
        next.seq(2).echoing(nonce).checksIn().isStandby(RoleReason.PREDECESSOR_HOLDS);

        scenario.at(6_800);
        next.naming(scenario.a).checksIn().isPrimary(2);

        assertThat(scenario.lastChange().previousSilentForMillis()).isEqualTo(5_800);
        assertThat(scenario.lastChange().vacantForMillis()).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void switchoverThatEndsBecauseThePrimaryMayStayIsRecordedFromVersion2(RulesVersion version) {
        PoolScenario scenario = by(version);
        scenario.a.checksIn().isPrimary(1);
        scenario.b.checksIn();
        scenario.a.electable(false).holding(1).checksIn();
        scenario.switchesOverTo(scenario.b);
        scenario.newChanges();

        scenario.a.electable(true).holding(1).checksIn().isPrimary(1);

        if (version == RulesVersion.V1) {
            scenario.recorded("DRAIN_CALLED_OFF ELECTABLE_AGAIN a>a 1");
        } else {
            scenario.recorded("DRAIN_CALLED_OFF ELECTABLE_AGAIN a>a 1", "SWITCHOVER_DROPPED ELECTABLE_AGAIN ->b");
            assertThat(scenario.lastChange().trigger().requester()).isEqualTo(PoolScenario.OPERATOR);
        }
    }

    @Test
    void drainWithoutAnOperatorDropsNoSwitchover() {
        PoolScenario scenario = new PoolScenario();
        scenario.a.checksIn().isPrimary(1);
        scenario.b.checksIn();
        scenario.a.electable(false).holding(1).checksIn();
        scenario.newChanges();

        scenario.a.electable(true).holding(1).checksIn().isPrimary(1);

        scenario.recorded("DRAIN_CALLED_OFF ELECTABLE_AGAIN a>a 1");
    }

    private static PoolScenario by(RulesVersion version) {
        return new PoolScenario(new LeaseStateMachine(ClusterLimits.FIXED, version));
    }
}
