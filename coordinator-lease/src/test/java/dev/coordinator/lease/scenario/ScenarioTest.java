package dev.coordinator.lease.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Scenarios of {@code src/test/resources/scenarios}, compared with their written outcomes.
 *
 * <p>With {@code -Dscenarios.rewrite=true} the outcomes are written again instead, to be reviewed as a diff.
 */
final class ScenarioTest {

    private static final int MIN = 40;

    @TestFactory
    Stream<DynamicTest> scenarios() {
        return ScenarioFile.filesIn(ScenarioFile.FOLDER).stream()
                .map(file -> DynamicTest.dynamicTest(
                        file.getFileName().toString(), file.toUri(), () -> assertOutcomesAsWritten(file)));
    }

    private static void assertOutcomesAsWritten(Path file) throws IOException {
        ScenarioFile written = ScenarioFile.read(file);
        ScenarioFile played = new ScenarioRunner((scenarioRunner, scenarioEntry, outcome) -> {}).play(written);
        if (Boolean.getBoolean("scenarios.rewrite")) {
            Files.writeString(file, played.text());
            return;
        }
        assertThat(Files.readString(file)).isEqualTo(written.text());
        String difference = ScenarioDifference.between(written, played);
        if (!difference.isEmpty()) {
            throw new AssertionError(
                    "\"" + written.title() + "\" comes out otherwise (-: written, +: now). If the new is"
                            + " right, run with -Dscenarios.rewrite=true and explain it in the commit.\n" + difference);
        }
    }

    @Test
    void scenariosHaveUniqueNumbersAndTitles() {
        Set<String> numbers = new HashSet<>();
        Set<String> titles = new HashSet<>();
        for (Path file : ScenarioFile.filesIn(ScenarioFile.FOLDER)) {
            String name = file.getFileName().toString();
            assertThat(numbers.add(name.substring(0, name.indexOf('-'))))
                    .as("%s", file)
                    .isTrue();
            assertThat(titles.add(ScenarioFile.read(file).title()))
                    .as("%s", file)
                    .isTrue();
        }
        assertThat(numbers).hasSizeGreaterThanOrEqualTo(MIN);
    }
}
