package dev.coordinator.server.api.checkin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.server.api.TestNode;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.Finding;
import dev.coordinator.v1.GetPoolRequest;
import dev.coordinator.v1.LeaveRequest;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The report of an agent that a process has died, as the API treats and shows it. */
final class ProcessDiedTest {

    private static final String POOL = "orders";

    private TestNode node;

    @BeforeEach
    void start() throws IOException {
        node = TestNode.start();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void aPoolWhosePrimaryHasDiedIsNotIdle() {
        node.log.finalizeUpgrade();

        runAsPrimary(1, false);
        assertThat(findings()).contains("idle");

        runAsPrimary(2, true);
        assertThat(findings()).isNotEmpty().doesNotContain("idle");
    }

    @Test
    void aCrashLoopIsFlapping() {
        node.log.finalizeUpgrade();

        runAsPrimary(1, true);
        runAsPrimary(2, true);
        assertThat(findings()).doesNotContain("flapping");

        runAsPrimary(3, true);
        assertThat(findings()).contains("flapping");
    }

    /** A new incarnation gets the lease, and then dies or leaves, which must end that lease. */
    private void runAsPrimary(long incarnation, boolean dies) {
        CheckInRequest checkIn = CheckInRequest.newBuilder()
                .setPool(POOL)
                .setInstanceId("a")
                .setIncarnation(incarnation)
                .setSeq(1)
                .build();
        long epoch = node.leases().checkIn(checkIn).getEpoch();
        LeaveRequest leave = LeaveRequest.newBuilder()
                .setPool(POOL)
                .setInstanceId("a")
                .setIncarnation(incarnation)
                .setSeq(Long.MAX_VALUE)
                .setProcessDied(dies)
                .build();
        assertThat(node.leases().leave(leave).getEndedEpoch()).isPositive().isEqualTo(epoch);
    }

    private List<String> findings() {
        return node
                .pools()
                .getPool(GetPoolRequest.newBuilder().setPool(POOL).build())
                .getPool()
                .getFindingsList()
                .stream()
                .map(Finding::getCheck)
                .toList();
    }
}
