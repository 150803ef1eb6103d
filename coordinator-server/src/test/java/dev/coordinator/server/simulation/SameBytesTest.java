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
            1L, "748fc2b224e6736",
            2L, "7766dd7630a00e79",
            3L, "ac44f28412fe1e78",
            4L, "3f66ac04ac80772",
            5L, "d1d936a2640f4b46",
            6L, "6082a116be45c49e");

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
