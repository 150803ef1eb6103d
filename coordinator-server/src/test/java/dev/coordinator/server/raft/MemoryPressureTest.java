package dev.coordinator.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node is short of memory if it mostly collects, and its heap is full. */
final class MemoryPressureTest {

    private long pausedMillis;
    private double fullness;
    private final MemoryPressure memory = new MemoryPressure(() -> pausedMillis, () -> fullness);

    @ParameterizedTest
    @CsvSource({
        "0.95, 100, 80, true",
        "0.95, 3000, 2900, true",
        "0.95, 100, 30, false",
        "0.5, 100, 99, false",
        "0.95, 60000, 50, false"
    })
    void thrashingNeedsBoth(double full, long elapsedMillis, long collectingMillis, boolean isThrashing) {
        fullness = full;
        sample(elapsedMillis, collectingMillis);
        assertThat(memory.isThrashing()).isEqualTo(isThrashing);

        sample(100, 0);
        assertThat(memory.isThrashing()).isFalse();
    }

    private void sample(long elapsedMillis, long collectingMillis) {
        for (int i = 0; i < 10; i++) {
            pausedMillis += collectingMillis;
            memory.sample(TimeUnit.MILLISECONDS.toNanos(elapsedMillis));
        }
    }
}
