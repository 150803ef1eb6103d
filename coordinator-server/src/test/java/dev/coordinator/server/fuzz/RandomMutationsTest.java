package dev.coordinator.server.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.testing.FullTier;
import dev.coordinator.testing.SearchDepth;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random mutations of the stored inputs, the same ones in each build, starting at
 * {@code fuzz.seed}. Inputs that fail are written to {@code target/fuzz}.
 */
@Tag("search")
@FullTier("fuzzes for long")
final class RandomMutationsTest {

    /** With fewer than 1,500, a target may accept no input. */
    private static final int ROUNDS = Math.max(1_500, SearchDepth.times(150));

    private static final long SEED = Long.getLong("fuzz.seed", 1);

    static Stream<String> targets() {
        return FuzzTargets.ALL.keySet().stream();
    }

    @ParameterizedTest
    @MethodSource("targets")
    void everyInputIsAcceptedOrRejected(String name) throws Exception {
        FuzzTarget target = FuzzTargets.named(name);
        List<byte[]> corpus = List.copyOf(FuzzCorpus.of(name).values());
        RandomMutations randomMutations = new RandomMutations(SEED, corpus);
        int taken = 0;
        for (int round = 0; round < ROUNDS; round++) {
            taken += accepts(target, name, randomMutations.next()) ? 1 : 0;
        }

        System.out.printf("FUZZ %s: %,d inputs by chance, %,d taken%n", name, ROUNDS, taken);
        assertThat(taken).as("inputs that were accepted, of %d", ROUNDS).isBetween(1, ROUNDS - 1);
    }

    @SuppressWarnings("CatchingUnchecked") // StackOverflowError and OutOfMemoryError are findings too
    private static boolean accepts(FuzzTarget target, String name, byte[] input) throws IOException {
        try {
            return target.accepts(input);
        } catch (Throwable finding) {
            Path folder = Files.createDirectories(Path.of("target/fuzz"));
            Path file = Files.write(Files.createTempFile(folder, name + "-", ".found"), input);
            throw new AssertionError(
                    "fix what " + file + " shows, and keep it in " + FuzzCorpus.ROOT.resolve(name), finding);
        }
    }
}
