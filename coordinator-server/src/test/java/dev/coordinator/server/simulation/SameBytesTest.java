package dev.coordinator.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * The same seed gives the same bytes on every release of Java: every log entry, every response and the last state.
 *
 * <p>The digests change whenever the rules, the encoding or the simulation changes. Then the failure shows the new
 * ones. Check them on the oldest and the newest Java that the build accepts before you write them here; {@code
 * -Djvm=…/bin/java} runs the test on another Java than the build's.
 */
final class SameBytesTest {

    private static final Map<Long, String> DIGESTS = Map.of(
            1L, "952c62f7ade43ec8",
            2L, "fa0077a43755fb62",
            3L, "f6b2406d3d2ba5cc",
            4L, "4b7723c9793b7a95",
            5L, "b2146ada757c5af",
            6L, "3116ece725c1c6a2");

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
