package dev.coordinator.server.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Seeds and former findings, decoded in each build.
 *
 * <p>{@code -Dseeds.rewrite=true} writes the seeds again with the current encoders.
 */
final class SeedsTest {

    static Stream<String> targets() {
        return FuzzTargets.ALL.keySet().stream();
    }

    @ParameterizedTest
    @MethodSource("targets")
    void outputOfOurEncodersIsAccepted(String name) throws Exception {
        FuzzTarget target = FuzzTargets.named(name);
        List<byte[]> seeds = target.seeds();

        assertThat(seeds).isNotEmpty();
        for (int i = 0; i < seeds.size(); i++) {
            assertThat(target.accepts(seeds.get(i)))
                    .as("seed %d of %s", i, name)
                    .isTrue();
            if (Boolean.getBoolean("seeds.rewrite")) {
                FuzzCorpus.writeSeed(name, i, seeds.get(i));
            }
        }
    }

    @ParameterizedTest
    @MethodSource("targets")
    void storedInputsAreReadAsBefore(String name) throws Exception {
        FuzzTarget target = FuzzTargets.named(name);

        for (Map.Entry<String, byte[]> kept : FuzzCorpus.of(name).entrySet()) {
            boolean taken = target.accepts(kept.getValue());

            assertThat(taken || !FuzzCorpus.isSeed(kept.getKey()))
                    .as("%s/%s", name, kept.getKey())
                    .isTrue();
        }
    }
}
