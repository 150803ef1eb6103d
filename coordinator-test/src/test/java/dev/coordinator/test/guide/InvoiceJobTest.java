package dev.coordinator.test.guide;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.coordinator.client.JobRun;
import dev.coordinator.client.Member;
import dev.coordinator.test.TestCluster;
import dev.coordinator.test.TestClusterExtension;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

final class InvoiceJobTest {

    @RegisterExtension
    final TestCluster cluster = new TestClusterExtension();

    // region job
    @Test
    void nightlyRunIsMadeUpAfterAnOutage() {
        List<Instant> runs = new CopyOnWriteArrayList<>();
        cluster.client("billing-1")
                .join(Member.of("billing"))
                .schedule(
                        "invoices",
                        "0 3 * * * UTC",
                        () -> runs.add(JobRun.current().due()));
        cluster.advance(Duration.ofMinutes(170));

        cluster.stopNodes();
        cluster.advance(Duration.ofMinutes(30));
        assertEquals(List.of(), runs);

        cluster.startNodes();
        cluster.advance(Duration.ofMinutes(5));
        assertEquals(List.of(Instant.parse("2000-01-01T03:00:00Z")), runs);
    }
    // endregion
}
