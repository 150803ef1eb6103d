package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The leader commits an entry at the next deadline, so that must be a real one. */
final class EmptyEntriesTest {

    private final PoolScenario scenario = new PoolScenario();

    @Test
    void aPrimaryThatRenewsOnTimeIsNeverDue() {
        scenario.a.checksIn().isPrimary(1);

        for (long now = 1_000; now <= 600_000; now += 1_000) {
            if (now % 30_000 == 0) {
                scenario.at(now);
                scenario.a.holding(1).checksIn().isPrimary(1);
            } else {
                scenario.machine.apply(new EntryTimestamp(new ClusterTime(now), now), List.of(), change -> {});
            }

            assertThat(scenario.machine.nextDue().orElseThrow().millis())
                    .as("the next deadline after %d ms", now)
                    .isGreaterThan(now + 1_000);
        }
    }
}
