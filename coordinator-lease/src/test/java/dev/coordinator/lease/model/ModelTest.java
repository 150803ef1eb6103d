package dev.coordinator.lease.model;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the guarantees hold in small configurations of the model. */
@Tag("full")
@Tag("search")
final class ModelTest {

    @TempDir
    static Path folder;

    private static ModelRuns modelRuns;

    @BeforeAll
    static void begin() {
        modelRuns = new ModelRuns(new Tlc(true, "1g", 1, Duration.ofMinutes(10)), folder);
        checks().forEach(modelRuns::begin);
    }

    @AfterAll
    static void end() throws InterruptedException {
        modelRuns.end();
    }

    static Stream<ModelCheck> checks() {
        return Stream.of(
                        "leader",
                        "restart",
                        "handover",
                        "operator",
                        "fast",
                        "stable",
                        "stable-leader",
                        "stable-handover",
                        "stable-operator",
                        "stable-restart",
                        "reload")
                .map(ModelCheck::allGuarantees);
    }

    @ParameterizedTest
    @MethodSource("checks")
    void everyGuaranteeHolds(ModelCheck modelCheck) throws Exception {
        ModelResult modelResult = modelRuns.of(modelCheck);

        assertThat(modelResult.violated()).isEmpty();
        assertThat(modelResult.complete()).isTrue();
    }

    @Test
    void everyRuleOfTheModelIsNeeded() throws IOException {
        Set<String> switchedOff = BrokenModel.withoutARule()
                .map(ModelCheck::broken)
                .flatMap(Optional::stream)
                .collect(toSet());

        assertThat(switchedOff).isEqualTo(Model.rules());
    }

    @Test
    void commentExplainsEveryRule() throws IOException {
        String model = Files.readString(Model.FOLDER.resolve("Lease.tla"));

        assertThat(Model.rules())
                .filteredOn(rule -> !model.contains("\\*   " + rule + ": "))
                .isEmpty();
    }
}
