package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Change.Trigger;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Change history of a pool: which entries it keeps. */
final class ChangeHistoryTest {

    private final ChangeHistory changeHistory = new ChangeHistory();

    @Test
    void grantIsDroppedOnlyForALaterGrant() {
        for (int i = 1; i <= ChangeHistory.MAX_GRANTS; i++) {
            add(ChangeKind.GRANTED, i);
        }
        for (int i = 0; i < 2 * ChangeHistory.MAX; i++) {
            add(ChangeKind.DUAL_CLAIM, 1_000 + i);
        }

        assertThat(epochs(ChangeKind.GRANTED)).hasSize(ChangeHistory.MAX_GRANTS).startsWith(1L);
        assertThat(changeHistory.toList()).hasSize(ChangeHistory.MAX);

        add(ChangeKind.GRANTED, ChangeHistory.MAX_GRANTS + 1);

        assertThat(epochs(ChangeKind.GRANTED)).hasSize(ChangeHistory.MAX_GRANTS).startsWith(2L);
        assertThat(changeHistory.latestLeaseChange().orElseThrow().epoch()).isEqualTo(ChangeHistory.MAX_GRANTS + 1);
    }

    @Test
    void oldestOtherChangeIsDroppedFirst() {
        add(ChangeKind.GRANTED, 1);
        for (int i = 0; i < ChangeHistory.MAX; i++) {
            add(ChangeKind.DUAL_CLAIM, 1_000 + i);
        }

        assertThat(epochs(ChangeKind.GRANTED)).containsExactly(1L);
        assertThat(epochs(ChangeKind.DUAL_CLAIM)).hasSize(ChangeHistory.MAX - 1).startsWith(1_001L);
    }

    @Test
    void historyKnowsSinceWhichEpochItHasAllGrants() {
        assertThat(changeHistory.hasAllGrantsSince(1)).isFalse();
        add(ChangeKind.DUAL_CLAIM, 9);
        add(ChangeKind.GRANTED, 4);
        add(ChangeKind.GRANTED, 5);

        assertThat(changeHistory.hasAllGrantsSince(3)).isFalse();
        assertThat(changeHistory.hasAllGrantsSince(4)).isTrue();
        assertThat(changeHistory.hasAllGrantsSince(5)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"PROCESS_DIED, 5", "SUPERSEDED, 5", "UNELECTABLE, 5", "EXPIRED, 5", "LEFT, 15", "RELEASED, 15"})
    void aCrashLoopNeedsMoreRestartsThanFailuresAndCountsNoSwitchover(ChangeCause cause, int needed) {
        for (int grant = 1; grant <= needed + 1; grant++) {
            grant(cause, grant * 1_000L);
            grant(ChangeCause.SWITCHOVER, grant * 1_000L + 1);

            assertThat(changeHistory.crashLoopSinceWallMillis()).isEqualTo(Math.max(0, grant - needed + 1) * 1_000L);
        }
    }

    @Test
    void aRowOfRestartsKeepsItsBeginUntilTheHistoryLosesIt() {
        long gap = 60_000;
        long begin = 100_000;
        grant(ChangeCause.EXPIRED, begin - gap);

        for (int failure = 0; failure < ChangeHistory.MAX_GRANTS - 1; failure++) {
            grant(ChangeCause.UNELECTABLE, begin + failure * 2_000L);
            assertThat(changeHistory.rowOfRestartsBeganWallMillis(gap)).isEqualTo(begin);
        }
        grant(ChangeCause.UNELECTABLE, begin + ChangeHistory.MAX_GRANTS * 2_000L);

        assertThat(changeHistory.rowOfRestartsBeganWallMillis(gap)).isZero();
    }

    private void grant(ChangeCause cause, long wallMillis) {
        changeHistory.add(new Change(
                PoolScenario.POOL,
                ChangeKind.GRANTED,
                Trigger.of(cause),
                Optional.empty(),
                Optional.empty(),
                1,
                wallMillis,
                List.of()));
    }

    private void add(ChangeKind kind, long epoch) {
        changeHistory.add(new Change(
                PoolScenario.POOL, kind, Trigger.NONE, Optional.empty(), Optional.empty(), epoch, 0, List.of()));
    }

    private List<Long> epochs(ChangeKind kind) {
        return changeHistory.toList().stream()
                .filter(change -> change.kind() == kind)
                .map(Change::epoch)
                .toList();
    }
}
