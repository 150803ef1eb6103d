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
            1L, "d4c5ac4a2cb46249",
            2L, "a321d210f5b7f4e",
            3L, "a680bdc13c12114f",
            4L, "a5ee86abf449b6fe",
            5L, "7e65bc0d65cc907a",
            6L, "ac9fd0027ddb8ba6");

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
