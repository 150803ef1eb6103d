package dev.coordinator.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LatencyRecorderTest {

    @Test
    void recordersAreMerged() {
        LatencyRecorder one = new LatencyRecorder();
        one.recordResponse(1_000);
        one.failed("cut off", 2);
        LatencyRecorder other = new LatencyRecorder();
        other.recordResponse(3_000);
        other.recordWait(9_000);
        other.failed("cut off", 1);

        one.add(other);

        assertThat(one.responses()).isEqualTo(2);
        assertThat(one.failed()).isEqualTo(3);
        assertThat(one.longest()).isGreaterThanOrEqualTo(9_000);
        assertThat(one.percentile(50)).isBetween(3_000L, 3_010L);
    }

    @Test
    void withoutResponsesThereAreNoLatencies() {
        assertThat(new LatencyRecorder().percentile(99)).isZero();
    }

    @Test
    void theNumberOfDistinctFailuresIsLimited() {
        LatencyRecorder latencyRecorder = new LatencyRecorder();
        for (int kind = 0; kind < 100; kind++) {
            latencyRecorder.failed("kind " + kind, 1);
        }

        assertThat(latencyRecorder.failures()).hasSize(21).containsEntry("others", 80L);
        assertThat(latencyRecorder.failed()).isEqualTo(100);
    }
}
