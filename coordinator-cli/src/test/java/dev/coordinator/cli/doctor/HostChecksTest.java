package dev.coordinator.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.cli.cluster.NodeView;
import dev.coordinator.cli.doctor.Finding.Severity;
import dev.coordinator.cli.doctor.InspectionData.PoolReadResult;
import dev.coordinator.v1.ListSitesResponse;
import dev.coordinator.v1.LogWrites;
import dev.coordinator.v1.StatusResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Checks of the hosts that nodes run on. */
final class HostChecksTest {

    @Test
    void theSlowestOfHealthyDisksIsReported() {
        assertThat(HostChecks.diskLatency(
                        disks(writes(300, 400), writes(2_340, 9_000), LogWrites.getDefaultInstance())))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.severity()).isEqualTo(Severity.OK);
                    assertThat(finding.message()).contains("2.3ms", "n2");
                });
        assertThat(HostChecks.diskLatency(disks(LogWrites.getDefaultInstance())))
                .isEmpty();
    }

    @Test
    void aDiskWithFewWritesIsShownByTheMedianThatItsNodeJudges() {
        LogWrites few = writes(304_000, 304_000).toBuilder()
                .setCount(12)
                .setMedianUs(900)
                .build();

        assertThat(HostChecks.diskLatency(disks(few)))
                .singleElement()
                .satisfies(finding ->
                        assertThat(finding.message()).startsWith("median").doesNotContain("304"));
    }

    private static LogWrites writes(long p99Micros, long maxMicros) {
        return LogWrites.newBuilder()
                .setCount(900)
                .setP99Us(p99Micros)
                .setMaxUs(maxMicros)
                .build();
    }

    /** Nodes n1, n2 and so on, with these write latencies. */
    private static InspectionData disks(LogWrites... writes) {
        List<NodeView> nodes = IntStream.range(0, writes.length)
                .mapToObj(number -> NodeViews.responding(
                        StatusResponse.newBuilder()
                                .setNodeId("n" + (number + 1))
                                .setLogWrites(writes[number])
                                .build(),
                        "h:1"))
                .toList();
        PoolReadResult noPools = new PoolReadResult(List.of(), 0, 0, "", "");
        return new InspectionData(
                Instant.EPOCH,
                "1.2.3",
                "",
                nodes,
                nodes,
                Duration.ZERO,
                Duration.ofSeconds(2),
                Optional.empty(),
                noPools,
                ListSitesResponse.getDefaultInstance(),
                List.of(),
                Optional.empty());
    }
}
