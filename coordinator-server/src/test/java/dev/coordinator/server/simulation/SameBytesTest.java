package dev.coordinator.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.testing.FullTier;
import dev.coordinator.testing.InstalledTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The same seed gives the same bytes on two releases of Java: every log entry, every response and the last state.
 *
 * <p>One is the Java of the build, and {@code -Doldest.java=JAVA_HOME} names the other.
 */
final class SameBytesTest {

    private static final int SEEDS = 6;

    @Test
    @FullTier("starts a second release of Java")
    void aSeedGivesTheSameBytesOnBothReleasesOfJava(@TempDir Path folder) throws Exception {
        String otherHome = System.getProperty("oldest.java", "");
        InstalledTools.require(!otherHome.isEmpty(), "a second Java (-Doldest.java=JAVA_HOME)");

        runOn(Path.of(otherHome), folder);

        int otherRelease = Integer.parseInt(Files.readString(folder.resolve("release")));
        InstalledTools.require(otherRelease != Runtime.version().feature(), "a Java other than " + otherRelease);
        for (int seed = 1; seed <= SEEDS; seed++) {
            List<String> other = Files.readAllLines(folder.resolve("seed-" + seed));
            requireSame("seed " + seed + " on Java " + otherRelease, other, outputOf(seed));
        }
    }

    @Test
    void aDifferenceIsShownWithItsPlaceAndFields() {
        List<String> one = outputOf(1);
        List<String> entries =
                one.stream().filter(line -> line.startsWith("ENTRY")).toList();
        List<String> changed = new ArrayList<>(one);
        int place = one.lastIndexOf(entries.get(entries.size() - 1));
        changed.set(place, entries.get(entries.size() / 2));

        assertThatThrownBy(() -> requireSame("changed", changed, one))
                .hasMessageContainingAll("changed, output " + place, "ENTRY", "stamp_ms: ");
        assertThatThrownBy(() -> requireSame("shorter", one.subList(0, place), one))
                .hasMessageContaining("shorter, number of outputs");
    }

    /** Fails at the first difference, because all later ones may follow from it. */
    private static void requireSame(String name, List<String> actual, List<String> expected) throws IOException {
        for (int i = 0; i < Math.min(actual.size(), expected.size()); i++) {
            if (!actual.get(i).equals(expected.get(i))) {
                assertThat(SimulationOutput.parse(actual.get(i)).describe())
                        .as("%s, output %d", name, i)
                        .isEqualTo(SimulationOutput.parse(expected.get(i)).describe());
            }
        }
        assertThat(actual.size()).as("%s, number of outputs", name).isPositive().isEqualTo(expected.size());
    }

    private static List<String> outputOf(long seed) {
        List<String> lines = new ArrayList<>();
        Simulation.run(
                seed,
                (kind, bytes) -> lines.add(SimulationOutput.of(kind, bytes).line()));
        return lines;
    }

    private static void runOn(Path javaHome, Path folder) throws IOException, InterruptedException {
        Path log = folder.resolve("log");
        Process process = new ProcessBuilder(
                        javaHome.resolve("bin/java").toString(),
                        "-ea",
                        "-cp",
                        System.getProperty("java.class.path"),
                        OtherJava.class.getName(),
                        folder.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            // No time limit of its own: at a low priority on a busy machine, this bounded work can take any time.
            int exitStatus = process.waitFor();
            assertThat(exitStatus).as(Files.readString(log)).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    /** Program that writes its release of Java, and the output of each seed, into a folder. */
    static final class OtherJava {

        private OtherJava() {}

        public static void main(String[] arguments) throws IOException {
            Path folder = Path.of(arguments[0]);
            Files.writeString(
                    folder.resolve("release"),
                    Integer.toString(Runtime.version().feature()));
            for (int seed = 1; seed <= SEEDS; seed++) {
                Files.write(folder.resolve("seed-" + seed), outputOf(seed));
            }
        }
    }
}
