package dev.coordinator.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * One seed, to reproduce a failure: {@code -Dseed=…}. Without it, checks that a seed gives the same run twice.
 *
 * <p>A seed draws another run as soon as the simulation changes. So keep what it has found in {@link WrittenRunsTest}.
 */
@Tag("search")
final class SeedTest {

    @Test
    void oneSeedGivesTheSameRunTwice() {
        long seed = Long.getLong("seed", 1);

        Simulation.Outcome first = Simulation.run(seed);
        Simulation.Outcome second = Simulation.run(seed);

        assertThat(second.digest()).isEqualTo(first.digest());
        assertThat(second.events()).isEqualTo(first.events());
    }
}
