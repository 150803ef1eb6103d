package dev.coordinator.server.api.checkin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Command;
import dev.coordinator.lease.RulesVersion;
import dev.coordinator.server.api.TestNode;
import dev.coordinator.v1.Change;
import dev.coordinator.v1.ChangeCause;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.Finding;
import dev.coordinator.v1.GetHistoryRequest;
import dev.coordinator.v1.GetPoolRequest;
import dev.coordinator.v1.LeaveRequest;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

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

    /** A node of an earlier release would stop at the unknown field. */
    @ParameterizedTest
    @EnumSource(names = {"V1", "V2", "V3"})
    void onlyAPlainLeaveReachesTheLogBeforeVersion4(RulesVersion version) {
        node.log.raiseRules(version);

        runAsPrimary(1, true);

        assertThat(node.log.commands())
                .filteredOn(Command.Leave.class::isInstance)
                .singleElement()
                .matches(leave -> !((Command.Leave) leave).processDied());
        assertThat(causes()).contains(ChangeCause.CHANGE_CAUSE_LEFT);
    }

    @Test
    void aNodeThatLagsPassesTheReportOnAfterTheUpgradeIsFinalized() {
        node.log.raiseRules(RulesVersion.V3);
        runAsPrimary(1, true);
        node.log.fallBehind();
        node.log.finalizeUpgrade();

        runAsPrimary(2, true);

        assertThat(causes()).contains(ChangeCause.CHANGE_CAUSE_PROCESS_DIED);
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

    private List<ChangeCause> causes() {
        return node
                .pools()
                .getHistory(GetHistoryRequest.newBuilder().setPool(POOL).build())
                .getChangesList()
                .stream()
                .map(Change::getCause)
                .toList();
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
