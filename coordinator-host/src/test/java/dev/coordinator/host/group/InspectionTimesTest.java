package dev.coordinator.host.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.host.group.GroupEffect.InspectGroup;
import dev.coordinator.host.group.GroupEvent.ContainerAppeared;
import dev.coordinator.host.group.GroupEvent.GuardStarts;
import dev.coordinator.host.group.GroupEvent.Inspected;
import dev.coordinator.host.group.GroupEvent.LookDue;
import dev.coordinator.host.group.GroupFacts.LeaseOwner;
import dev.coordinator.host.group.GroupFacts.PoolFacts;
import dev.coordinator.host.service.StartLimits;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When the host of a project looks for containers outside its gate. Each case begins with an inspection at second 0. */
final class InspectionTimesTest {

    private final GroupStateMachine machine =
            new GroupStateMachine(new GroupOutline("the project", List.of(), true, true, Optional.empty()));

    @BeforeEach
    void inspect() {
        assertThat(inspects(0, new LookDue())).isTrue();
        assertThat(inspects(0, new Inspected(Optional.empty()))).isFalse();
    }

    @Test
    void aStandbyInspectsEachNewContainerOnce() {
        assertThat(inspects(5, new ContainerAppeared())).isTrue();
        assertThat(inspects(6, new Inspected(Optional.empty()))).isFalse();

        assertThat(machine.restsUntil()).contains(Duration.ofSeconds(26));
    }

    @Test
    void aContainerThatAnInspectionMayHaveMissedGetsAnotherOneAfterAPause() {
        assertThat(inspects(5, new ContainerAppeared())).isTrue();
        assertThat(inspects(6, new ContainerAppeared())).isFalse();
        assertThat(inspects(7, new Inspected(Optional.empty()))).isFalse();
        assertThat(inspects(9, new ContainerAppeared())).isFalse();

        assertThat(machine.restsUntil()).contains(Duration.ofSeconds(10));
        assertThat(inspects(10, new LookDue())).isTrue();
    }

    @Test
    void aNewContainerCostsAPrimaryNoInspection() {
        assertThat(inspects(1, new GuardStarts(7))).isFalse();

        assertThat(inspects(5, new ContainerAppeared())).isFalse();
    }

    private boolean inspects(int second, GroupEvent event) {
        PoolFacts pool = new PoolFacts(LeaseOwner.ANOTHER_HOST, "h1", Duration.ZERO, true, true);
        StartLimits limits = new StartLimits(Duration.ofMinutes(10), List.of(), Duration.ZERO);
        GroupFacts facts = new GroupFacts(pool, false, List.of(), limits, List.of(), Instant.EPOCH);
        return machine.step(Duration.ofSeconds(second), facts, event).stream().anyMatch(InspectGroup.class::isInstance);
    }
}
