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
            1L, "b230dd98f550365",
            2L, "2fafa082893d76e0",
            3L, "ffc99fb5935f63bb",
            4L, "87d0ee1d77958b69",
            5L, "16b523d1884c20f5",
            6L, "bdb772d5bf064658");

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
