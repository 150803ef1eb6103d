package dev.coordinator.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The same seed gives the same bytes on every release of Java: every log entry, every response and the last state.
 *
 * <p>The digests change whenever the rules, the encoding or the simulation changes. Then the failure shows the new
 * ones. Check them on the oldest and the newest Java that the build accepts before you write them here; {@code
 * -Djvm=…/bin/java} runs the test on another Java than the build's.
 */
@Tag("search")
final class SameBytesTest {

    private static final Map<Long, String> DIGESTS = Map.of(
            1L, "671c1c70a1f80de6",
            2L, "f3e724be0e496e1d",
            3L, "63ca1ce88e30f8f4",
            4L, "6988f1de89c89e2a",
            5L, "ff91b92aeb0d0aa8",
            6L, "ca25f3869cd62d0f");

    @Test
    void aSeedGivesTheSameBytesOnEveryJava() {
        System.out.println("BYTES on Java " + Runtime.version());
        Map<Long, String> found = new TreeMap<>();
        for (long seed : DIGESTS.keySet()) {
            found.put(seed, Long.toHexString(Simulation.run(seed).digest()));
        }

        assertThat(found).isEqualTo(DIGESTS);
    }
}
