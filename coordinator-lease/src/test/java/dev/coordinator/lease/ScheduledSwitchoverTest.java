package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.CommandResult.RejectionReason;
import dev.coordinator.lease.PoolView.ScheduledSwitchoverView;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Scheduled switchover: cases that the scenarios don't cover. */
final class ScheduledSwitchoverTest {

    private static final long WALL = 1_700_000_000_000L;
    private static final long DAY = 24 * 3_600_000L;

    private final PoolScenario scenario = new PoolScenario();
    private final TestInstance a = scenario.a;
    private final TestInstance b = scenario.b;

    @BeforeEach
    void aHoldsAndTheOtherStandsBy() {
        a.checksIn().isPrimary(1);
        b.checksIn();
        scenario.newChanges();
    }

    @Test
    void scheduledSwitchoverIsShownUntilItBegins() {
        scenario.at(1_000);
        schedule(Optional.of(b.id()), 60_000).isAccepted("a", "-");

        ScheduledSwitchoverView seen = scenario.view().scheduledSwitchover().orElseThrow();
        assertThat(seen)
                .isEqualTo(new ScheduledSwitchoverView(
                        Optional.of(b.id()), WALL + 60_000, WALL + 1_000, 59_000, PoolScenario.OPERATOR));
        assertThat(scenario.machine.nextDue().orElseThrow().millis()).isLessThanOrEqualTo(60_000);

        scenario.at(60_000).tick();
        assertThat(scenario.view().scheduledSwitchover()).isEmpty();
        assertThat(scenario.view().target()).contains(b.id());
    }

    @Test
    void scheduledSwitchoverIsDroppedMoreThanFiveMinutesAfterItsTime() {
        ScheduledSwitchover scheduledSwitchover =
                new ScheduledSwitchover(Optional.empty(), ClusterTime.ZERO, WALL, WALL - DAY, PoolScenario.OPERATOR);

        assertThat(scheduledSwitchover.isOverdue(WALL + 300_000)).isFalse();
        assertThat(scheduledSwitchover.isOverdue(WALL + 300_001)).isTrue();
    }

    @Test
    void scheduledTimesAreLimitedByTheLeadersWallClock() {
        scenario.at(1_000);
        schedule(Optional.empty(), 1_000).isRejected(RejectionReason.OUT_OF_RANGE, "at");
        schedule(Optional.empty(), 1_000 + 30 * DAY + 1).isRejected(RejectionReason.OUT_OF_RANGE, "at");
        schedule(Optional.empty(), Long.MAX_VALUE - WALL).isRejected(RejectionReason.OUT_OF_RANGE, "at");
        schedule(Optional.empty(), Long.MIN_VALUE).isRejected(RejectionReason.OUT_OF_RANGE, "at");
        schedule(Optional.empty(), 1_000 + 30 * DAY).isAccepted("a", "-");
        schedule(Optional.empty(), 1_001).isAccepted("a", "-");
    }

    @Test
    void repeatedScheduleRecordsNothing() {
        schedule(Optional.of(b.id()), 60_000);
        scenario.at(5).tick();
        scenario.newChanges();

        schedule(Optional.of(b.id()), 60_000).isAccepted("a", "-");

        scenario.recorded();
        schedule(Optional.empty(), 60_000);
        scenario.recorded("SWITCHOVER_SCHEDULED REQUESTED ->-");
    }

    @Test
    void nodeThatRestartsFromASnapshotKeepsTheSwitchover() {
        schedule(Optional.of(b.id()), 60_000);
        PoolScenario restarted = new PoolScenario(LeaseStateMachine.from(scenario.machine.snapshot()));

        restarted.at(60_000).tick();

        restarted.recorded("SWITCHOVER_BEGUN SCHEDULED ->b", "DRAINING SWITCHOVER a>b 1");
        assertThat(restarted.at(60_000).tick().newChanges()).isEmpty();
    }

    @Test
    void recoveryDropsTheSwitchoverAndRecordsIt() {
        schedule(Optional.of(b.id()), 60_000);
        Recovery.RecoveryResult outcome =
                new Recovery(WALL + 10, 0, false, PoolScenario.OPERATOR).recover(scenario.machine.snapshot());
        PoolScenario restored =
                new PoolScenario(LeaseStateMachine.from(((Recovery.RecoveryResult.Recovered) outcome).snapshot()));

        assertThat(restored.view().scheduledSwitchover()).isEmpty();
        assertThat(restored.machine.history(PoolScenario.POOL).orElseThrow())
                .filteredOn(change -> change.kind() == ChangeKind.SWITCHOVER_DROPPED)
                .extracting(Change::cause)
                .containsExactly(ChangeCause.RECOVERED);
        restored.at(60_000).tick().recorded();
    }

    @Test
    void switchoverIsDroppedWhenItsTargetWasEvicted() {
        schedule(Optional.of(b.id()), 60_000);
        scenario.evicts(b);
        scenario.newChanges();

        scenario.at(60_000).tick();

        scenario.recorded("SWITCHOVER_DROPPED TARGET_LOST ->b");
        scenario.is("HELD a 1 until 120000");
    }

    @Test
    void scheduledSwitchoverKeepsAPoolUntilItsTime() {
        a.leaves();
        b.leaves();
        schedule(Optional.empty(), 2 * PoolScenario.RETENTION);

        scenario.at(2 * PoolScenario.RETENTION - 1).tick().is("VACANT");
        scenario.newChanges();
        scenario.at(2 * PoolScenario.RETENTION).tick().is("NO POOL");
        scenario.recorded("SWITCHOVER_DROPPED NO_PRIMARY ->-", "POOL_REMOVED NONE ->-");
    }

    private ReceivedResponse schedule(Optional<InstanceId> to, long atMillis) {
        return scenario.operates(new Operation.ScheduleSwitchover(to, WALL + atMillis));
    }
}
