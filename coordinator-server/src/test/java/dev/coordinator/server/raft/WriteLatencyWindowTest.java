package dev.coordinator.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.server.raft.TimedLogStorage.WriteLatencyWindow;
import dev.coordinator.server.replication.LogMetrics;
import dev.coordinator.server.replication.WriteLatency;
import dev.coordinator.testing.ManualTime;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Latencies of a node's writes to disk in the last minute. */
final class WriteLatencyWindowTest {

    private final ManualTime time = new ManualTime();
    private final WriteLatencyWindow times = new WriteLatencyWindow(LogMetrics.NONE, time);

    @Test
    void withoutWritesThereAreNoLatencies() {
        assertThat(times.summary())
                .isEqualTo(new WriteLatency(Duration.ofMinutes(1), 0, Duration.ZERO, Duration.ZERO, Duration.ZERO));
    }

    @Test
    void fewSlowWritesAppearOnlyInTheTail() {
        for (int write = 0; write < 197; write++) {
            take(Duration.ofNanos(200_000));
        }
        take(Duration.ofMillis(80));
        take(Duration.ofMillis(80));
        take(Duration.ofMillis(300));

        WriteLatency latest = times.summary();

        assertThat(latest.count()).isEqualTo(200);
        assertThat(latest.median()).isEqualTo(Duration.ofNanos(200_000));
        assertThat(latest.p99()).isEqualTo(Duration.ofMillis(80));
        assertThat(latest.max()).isEqualTo(Duration.ofMillis(300));
    }

    @Test
    void unfinishedWriteCountsWithItsDurationSoFar() {
        times.writeStarted();
        time.advance(Duration.ofSeconds(90));

        assertThat(times.summary().count()).isEqualTo(1);
        assertThat(times.summary().max()).isEqualTo(Duration.ofSeconds(90));
        assertThat(times.summary().p99()).isEqualTo(Duration.ofSeconds(90));
    }

    @Test
    void writesOlderThanAMinuteAreForgotten() {
        take(Duration.ofSeconds(2));
        time.advance(Duration.ofSeconds(45));
        take(Duration.ofMillis(1));
        assertThat(times.summary().max()).isEqualTo(Duration.ofSeconds(2));

        time.advance(Duration.ofSeconds(20));

        assertThat(times.summary().count()).isEqualTo(1);
        assertThat(times.summary().max()).isEqualTo(Duration.ofMillis(1));
        time.advance(Duration.ofDays(400));
        assertThat(times.summary().count()).isZero();
    }

    private void take(Duration duration) {
        times.writeStarted();
        time.advance(duration);
        times.writeEnded();
    }
}
