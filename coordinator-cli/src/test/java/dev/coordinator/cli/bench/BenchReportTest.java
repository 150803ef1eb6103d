package dev.coordinator.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import dev.coordinator.cli.GoldenFiles;
import dev.coordinator.cli.bench.BenchReport.NodeUsage;
import dev.coordinator.command.text.TextLayout;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class BenchReportTest {

    private static final String METRICS = """
        # TYPE coordinator_group_commands histogram
        coordinator_group_commands_bucket{le="1.0"} 3
        coordinator_group_commands_count %d
        coordinator_group_commands_sum %d
        # TYPE process_cpu_seconds_total counter
        process_cpu_seconds_total %s
        # TYPE process_resident_memory_bytes gauge
        process_resident_memory_bytes 2.097152E8
        """;

    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles();

    @Test
    void theReportHasRatesLatenciesAndTheUseOfEveryNode() {
        golden.check("bench-check-ins", report().lines(TextLayout.NONE));
    }

    @Test
    void linesFitTheTerminal() {
        assertThat(report().lines(new TextLayout(OptionalInt.of(40), false)))
                .allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(40));
    }

    @Test
    void jsonHasNumbers() {
        Struct json = report().json();

        assertThat(number(json, "perSecond")).isEqualTo(100);
        assertThat(number(json, "failed")).isEqualTo(3);
        assertThat(number(json.getFieldsOrThrow("latencyMs").getStructValue(), "p50"))
                .isBetween(4.99, 5.01);
        Struct leader =
                json.getFieldsOrThrow("nodes").getListValue().getValues(0).getStructValue();
        assertThat(leader.getFieldsOrThrow("node"))
                .isEqualTo(Value.newBuilder().setStringValue("n1").build());
        assertThat(number(leader, "cpuMicrosEach")).isEqualTo(2000);
        assertThat(number(leader, "groups")).isEqualTo(80);
    }

    private static double number(Struct json, String field) {
        return json.getFieldsOrThrow(field).getNumberValue();
    }

    private static BenchReport report() {
        LatencyRecorder latencyRecorder = new LatencyRecorder();
        for (int i = 1; i <= 1000; i++) {
            latencyRecorder.recordResponse(
                    TimeUnit.MILLISECONDS.toNanos((i + 49L) / 100)); // No percentile lies between two of them.
        }
        latencyRecorder.failed("UNAVAILABLE: gone", 2);
        latencyRecorder.failed("no answer", 1);
        List<NodeUsage> before = List.of(
                NodeUsage.of("n1", true, METRICS.formatted(20, 1000, "1.5")),
                NodeUsage.of("n2", false, METRICS.formatted(0, 0, "1.0")),
                NodeUsage.of("gone", false, METRICS.formatted(0, 0, "1.0")));
        List<NodeUsage> after = List.of(
                NodeUsage.of("n1", true, METRICS.formatted(100, 2000, "3.5")),
                NodeUsage.of("n2", false, METRICS.formatted(0, 0, "1.5")));
        return new BenchReport(
                "Check-ins",
                "check-in",
                Duration.ofSeconds(10),
                latencyRecorder,
                NodeUsage.between(before, after),
                Duration.ofMillis(700),
                List.of());
    }
}
