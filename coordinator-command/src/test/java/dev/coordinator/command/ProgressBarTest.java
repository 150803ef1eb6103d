package dev.coordinator.command;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProgressBarTest {

    @Test
    void theBarShowsTheProgress() {
        assertThat(ProgressBar.line(40, 0.5, "9000 check-ins/s")).isEqualTo("[======       ]  50 %  9000 check-ins/s");
        assertThat(ProgressBar.line(200, 1.2, "done")).isEqualTo("[" + "=".repeat(40) + "] 100 %  done");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 10, 20, 21, 22, 23, 24, 25, 26, 27, 28, 29, 30, 80, 300})
    void theBarFitsOnOneLine(int columns) {
        assertThat(ProgressBar.line(columns, 0.99, "9000 check-ins/s")).hasSizeLessThan(columns);
    }
}
