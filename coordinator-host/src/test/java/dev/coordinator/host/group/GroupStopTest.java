package dev.coordinator.host.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.host.group.GroupEffect.PublishReport;
import dev.coordinator.host.group.GroupEvent.GuardStarts;
import dev.coordinator.host.group.GroupEvent.GuardStops;
import dev.coordinator.host.group.GroupEvent.LookDue;
import dev.coordinator.host.group.GroupEvent.TermEnded;
import dev.coordinator.host.group.GroupFacts.HandicapKind;
import dev.coordinator.host.group.GroupFacts.HostHandicap;
import dev.coordinator.host.group.GroupFacts.LeaseOwner;
import dev.coordinator.host.group.GroupFacts.PoolFacts;
import dev.coordinator.host.service.StartLimits;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A stop that takes longer than the lease, which the simulated hosts don't have. */
final class GroupStopTest {

    private final GroupStateMachine machine =
            new GroupStateMachine(new GroupOutline("the group", List.of(), false, false, Optional.empty()));

    private Duration now = Duration.ZERO;
    private List<HostHandicap> handicaps = List.of();
    private Optional<String> veto = Optional.empty();

    @Test
    void aCheckThatFailsDuringTheStopEndsNoRenewalsButCountsAfterwards() {
        step(new GuardStarts(7), LeaseOwner.THIS_HOST);
        step(new GuardStops(), LeaseOwner.THIS_HOST);
        handicaps = List.of(new HostHandicap(HandicapKind.CHECK_FAILED, "the health command exited with 1"));

        for (int second = 0; second < 30; second++) {
            step(new LookDue(), LeaseOwner.THIS_HOST);
            assertThat(veto).isEmpty();
        }

        step(new TermEnded(Optional.empty()), LeaseOwner.THIS_HOST);
        step(new LookDue(), LeaseOwner.ANOTHER_HOST);
        assertThat(veto).isPresent();
    }

    private void step(GroupEvent event, LeaseOwner owner) {
        now = now.plusSeconds(1);
        PoolFacts pool = new PoolFacts(owner, "h1", Duration.ofSeconds(4), true, true);
        StartLimits limits = new StartLimits(Duration.ofMinutes(10), List.of(), Duration.ZERO);
        for (GroupEffect effect :
                machine.step(now, new GroupFacts(pool, false, List.of(), limits, handicaps, Instant.EPOCH), event)) {
            if (effect instanceof PublishReport report) {
                veto = report.veto();
            }
        }
    }
}
