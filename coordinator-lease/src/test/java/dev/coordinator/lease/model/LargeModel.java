package dev.coordinator.lease.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks of larger configurations of the model. Each is searched completely or until its time limit.
 *
 * <p>{@code mvn -B verify -Plong -Drun=model -Dmodel.minutes=10}
 */
@Tag("model")
final class LargeModel {

    private static final Duration LIMIT = Duration.ofMinutes(Long.getLong("model.minutes", 5));

    @TempDir
    static Path folder;

    private static ModelRuns modelRuns;

    @BeforeAll
    static void begin() {
        int workers = Runtime.getRuntime().availableProcessors();
        modelRuns = new ModelRuns(new Tlc(false, "4g", workers, LIMIT), folder);
    }

    @AfterAll
    static void end() throws InterruptedException {
        modelRuns.end();
    }

    static Stream<ModelCheck> checks() {
        return Stream.of(
                ModelCheck.allGuarantees("handover").with("MaxFlight", "2"),
                ModelCheck.allGuarantees("restart").with("MaxFlight", "2").with("MaxDelay", "2"),
                ModelCheck.allGuarantees("operator").with("MaxFlight", "2"),
                ModelCheck.allGuarantees("reload").with("MaxFlight", "2"),
                ModelCheck.allGuarantees("stable").with("MaxDelay", "2").with("Restartable", "{a}"),
                ModelCheck.allGuarantees("stable-leader").with("MaxDelay", "2"),
                ModelCheck.allGuarantees("stable-handover").with("Ttls", "{3}").with("MaxDelay", "1"),
                ModelCheck.allGuarantees("stable-operator")
                        .with("Ttls", "{2, 3}")
                        .with("MaxDelay", "1"),
                ModelCheck.allGuarantees("leader").with("MaxFlight", "3").with("MaxDelay", "3"),
                ModelCheck.allGuarantees("large"));
    }

    @ParameterizedTest
    @MethodSource("checks")
    void everyGuaranteeHolds(ModelCheck modelCheck) throws Exception {
        assertThat(modelRuns.of(modelCheck).violated()).isEmpty();
    }
}
