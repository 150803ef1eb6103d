package dev.coordinator.server.api.query;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.server.api.TestNode;
import dev.coordinator.v1.Host;
import dev.coordinator.v1.LeaveRequest;
import dev.coordinator.v1.ListHostsRequest;
import dev.coordinator.v1.OverviewServiceGrpc;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A host without a live instance may be down, or may run processes that keep crashing. */
final class HostCensusTest {

    private static final long TTL_MILLIS = 120_000;

    private final TestNode node = TestNode.start();

    HostCensusTest() throws IOException {
        node.log.finalizeUpgrade();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void aCrashAfterTheLastSilentLossShowsThatTheHostRuns() {
        checkIn("silent");
        node.log.pass(TTL_MILLIS + 1_000);
        checkIn("crashing");
        crash("crashing");
        node.log.pass(2 * TTL_MILLIS);

        assertThat(host())
                .extracting(Host::getLive, Host::getLost, Host::getReportsCrashes)
                .containsExactly(0, 2, true);
    }

    @Test
    void aCrashJustBeforeTheHostFallsSilentDoesNot() {
        checkIn("silent");
        checkIn("crashing");
        node.log.pass(10_000);
        crash("crashing");
        node.log.pass(TTL_MILLIS);

        assertThat(host())
                .extracting(Host::getLive, Host::getLost, Host::getReportsCrashes)
                .containsExactly(0, 2, false);
    }

    private void checkIn(String pool) {
        node.leases()
                .checkIn(TestNode.checkIn(pool, "a", 1, 1)
                        .putLabels("host", "h1")
                        .build());
    }

    private void crash(String pool) {
        node.leases()
                .leave(LeaveRequest.newBuilder()
                        .setPool(pool)
                        .setInstanceId("a")
                        .setIncarnation(1)
                        .setSeq(2)
                        .setProcessDied(true)
                        .build());
    }

    private Host host() {
        return OverviewServiceGrpc.newBlockingStub(node.channel())
                .listHosts(ListHostsRequest.getDefaultInstance())
                .getHosts(0);
    }
}
