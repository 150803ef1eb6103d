package dev.coordinator.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One seed, to reproduce a failure: {@code -Dseed=…}. Without it, checks that a seed gives the same run twice. */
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

    /**
     * Found by a soak test: an instance that yielded under a longer interval was mistaken for an overlooked candidate.
     */
    @Test
    void seedsThatOnceFailedSucceed() {
        assertThat(Simulation.run(1_797_561_294_237_570L).events()).isPositive();
    }

    @Test
    void poolThatIsCreatedAgainUnderATtlCapHasTheCapsInterval() {
        assertThat(Simulation.run(644).events()).isPositive();
        assertThat(Simulation.run(1_440).events()).isPositive();
    }

    @Test
    void instanceMayBeForgottenWhenItsReplacedIncarnationReleasesTheLease() {
        assertThat(Simulation.run(225).events()).isPositive();
    }
}
