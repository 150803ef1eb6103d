package dev.coordinator.host.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class UnitRestartsTest {

    @TempDir
    private Path state;

    @Test
    void aCrashLoopPausesBetweenItsAttemptsUntilTheProgramRuns() {
        run(Duration.ZERO);
        run(Duration.ZERO);
        for (int attempt = 0; attempt < 2; attempt++) {
            run(Duration.ZERO);
            assertThatThrownBy(() -> UnitRestarts.begin(state)).hasMessageContaining("keeps failing");
        }

        run(Duration.ofMinutes(1));
        run(Duration.ZERO);
        run(Duration.ZERO);
    }

    @Test
    void noStatusOfTheProgramPreventsTheRestart() {
        assertThat(UnitRestarts.begin(state).noteExit(13, Duration.ZERO)).isOne();
    }

    @Test
    void onlyTheStartRightAfterAFailureKnowsOfIt() {
        run(Duration.ofHours(1));

        assertThat(UnitRestarts.begin(state).earlierFailure()).hasValue("the program has exited with 127");
        assertThat(UnitRestarts.begin(state).earlierFailure()).isEmpty();
    }

    private void run(Duration untilFailure) {
        assertThat(UnitRestarts.begin(state).noteExit(127, untilFailure)).isEqualTo(127);
    }
}
