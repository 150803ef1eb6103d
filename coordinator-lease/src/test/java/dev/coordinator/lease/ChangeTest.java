package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Change.Trigger;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Changes that an instance is notified of before its node has applied the log entry. */
final class ChangeTest {

    @Test
    void changeIsUrgentIfAnInstanceShouldCheckInForIt() {
        Set<ChangeKind> urgent = Stream.of(ChangeKind.values())
                .filter(kind -> change(kind, ChangeCause.NONE).needsImmediateCheckIn())
                .collect(Collectors.toCollection(() -> EnumSet.noneOf(ChangeKind.class)));

        assertThat(urgent)
                .containsExactlyInAnyOrder(ChangeKind.DESIGNATED, ChangeKind.DRAINING, ChangeKind.DRAIN_CALLED_OFF);
    }

    @Test
    void endOfALeaseIsUrgentOnlyIfTheHolderMayNotKnowIt() {
        assertThat(change(ChangeKind.VACATED, ChangeCause.UNSAFE_NOW).needsImmediateCheckIn())
                .isTrue();
        assertThat(change(ChangeKind.VACATED, ChangeCause.EXPIRED).needsImmediateCheckIn())
                .isFalse();
    }

    private static Change change(ChangeKind kind, ChangeCause cause) {
        return new Change(
                new PoolName("p"), kind, Trigger.of(cause), Optional.empty(), Optional.empty(), 1, 0, List.of());
    }
}
