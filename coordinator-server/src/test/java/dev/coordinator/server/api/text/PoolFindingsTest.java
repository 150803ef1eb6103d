package dev.coordinator.server.api.text;

import static dev.coordinator.server.api.TestNode.checkIn;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.PoolView;
import dev.coordinator.server.api.TestNode;
import dev.coordinator.server.replication.CommandSubmitter.CommandFailure;
import dev.coordinator.server.replication.StateReader.ReadCallback;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.CordonRequest;
import dev.coordinator.v1.DeletePoolRequest;
import dev.coordinator.v1.Finding;
import dev.coordinator.v1.GetPoolRequest;
import dev.coordinator.v1.HostReport;
import dev.coordinator.v1.LeaveRequest;
import dev.coordinator.v1.PauseRequest;
import dev.coordinator.v1.PoolSettings;
import dev.coordinator.v1.Severity;
import dev.coordinator.v1.SwitchOverRequest;
import dev.coordinator.v1.UpdatePoolSettingsRequest;
import dev.coordinator.v1.WorkReport;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** In pool {@code orders}, {@code a} is primary and {@code b} standby. */
final class PoolFindingsTest {

    /** The leader's wall clock at the first check-in. */
    private static final long START = 1_700_000_000_123L;

    private TestNode node;
    private long seq = 1;

    @BeforeEach
    void start() throws IOException {
        node = TestNode.start();
        node.leases().checkIn(checkIn("orders", "a", 11, 1).build());
        node.leases().checkIn(checkIn("orders", "b", 12, 1).build());
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void aHealthyPoolHasNone() {
        assertFindings(0);
    }

    @Test
    void aPrimaryThatIsOverdueAndALostPoolAreReported() {
        node.log.pass(70_000);
        assertFindings(0, "WARNING renewal: a is overdue with its check-in; its lease ends in 50s");
        node.log.pass(60_000);
        assertFindings(0, "PROBLEM primary: no primary: none of 2 instances is running");
    }

    @Test
    void aSingleLostInstanceIsNotCounted() {
        node.leases().checkIn(checkIn("single", "a", 13, 1).build());
        node.log.pass(130_000);

        assertThat(node.pools()
                        .getPool(GetPoolRequest.newBuilder().setPool("single").build())
                        .toString())
                .contains("no primary: its only instance is not running");
    }

    @Test
    void aPrimaryWithoutSuccessorIsReported() {
        node.operations()
                .cordon(CordonRequest.newBuilder()
                        .setPool("orders")
                        .setInstanceId("b")
                        .build());

        assertFindings(0, "WARNING successor: no successor: if a fails, no instance takes over");
        assertFindings(
                3_600_000,
                "WARNING successor: no successor: if a fails, no instance takes over",
                "WARNING cordon: cordoned for more than an hour, without an end time: b");
    }

    @Test
    void threeFailedTermsAreAProblemUntilWorkHasLasted() {
        failTerm("a", 11, "no database");
        failTerm("b", 12, "no database");
        assertThat(checks()).doesNotContain("keeps-failing");

        failTerm("a", 11, "no disk");

        assertThat(findings(0).get(0).getSeverity()).isEqualTo(Severity.SEVERITY_PROBLEM);
        assertThat(findings(0).get(0).getText())
                .matches("3 terms in a row have failed; the last one on a at .*: no disk");

        runFor(90_000, checkIn("orders", "b", 12, 0));
        assertThat(checks()).contains("keeps-failing");
        runFor(60_000, checkIn("orders", "b", 12, 0));
        assertThat(checks()).doesNotContain("keeps-failing");
    }

    @Test
    void aPoolWhoseInstalledHostsHaveAllStoppedIsAWarningAfterOneLease() {
        stopInstalled("b", 12);
        stopInstalled("a", 11);
        node.log.pass(119_000);
        assertFindings(0, "INFO idle: idle: all instances have left");

        node.log.pass(1_000);

        assertFindings(
                0,
                "WARNING hosts-stopped: no installed host runs: a and 1 other host have not checked in for 2m",
                "INFO idle: idle: all instances have left");
    }

    @Test
    void stoppedHostsAreStillMissingAfterTheRetentionTime() {
        stopInstalled("a", 11);

        node.log.pass(3 * 86_400_000L);

        assertThat(checks()).contains("hosts-stopped");
    }

    @Test
    void aDrainedOrUninstalledHostIsNotMissing() {
        stopInstalled("b", 12);
        stopInstalled("a", 11);
        node.operations()
                .cordon(CordonRequest.newBuilder()
                        .setPool("orders")
                        .setInstanceId("b")
                        .build());
        node.leases().checkIn(checkIn("orders", "a", 21, 1).setElectable(false).build());
        leave("a", 21);

        node.log.pass(900_000);

        assertFindings(0, "INFO idle: idle: all instances have left");
    }

    @Test
    void theLossOfTheLastInstalledStandbyIsAWarningAfterTenMinutes() {
        stopInstalled("b", 12);
        runFor(570_000, checkIn("orders", "a", 11, 0));
        assertThat(checks()).containsExactly("successor");

        runFor(30_000, checkIn("orders", "a", 11, 0));

        assertFindings(
                0,
                "WARNING successor: no successor: if a fails, no instance takes over",
                "WARNING standby-lost: the last standby is lost: b has not checked in for 10m");

        node.leases().checkIn(checkIn("orders", "c", 13, 1).build());
        assertFindings(0);
    }

    /** The instance takes the lease, fails, and is electable again. */
    private void failTerm(String instance, long incarnation, String reason) {
        node.log.finalizeUpgrade();
        node.leases().checkIn(checkIn("orders", instance, incarnation, ++seq).build());
        node.leases()
                .checkIn(checkIn("orders", instance, incarnation, ++seq)
                        .setRelease(true)
                        .setElectable(false)
                        .setUnelectableReason(reason)
                        .build());
        node.leases().checkIn(checkIn("orders", instance, incarnation, ++seq).build());
    }

    private void runFor(long millis, CheckInRequest.Builder checkIn) {
        for (long passed = 0; passed < millis; passed += 30_000) {
            node.leases().checkIn(checkIn.setSeq(++seq).build());
            node.log.pass(30_000);
        }
    }

    private void stopInstalled(String instance, long incarnation) {
        node.log.finalizeUpgrade();
        node.leases()
                .checkIn(checkIn("orders", instance, incarnation, ++seq)
                        .setWork(WorkReport.newBuilder()
                                .setHost(HostReport.newBuilder().setInstalled(true)))
                        .build());
        leave(instance, incarnation);
    }

    private void leave(String instance, long incarnation) {
        node.leases()
                .leave(LeaveRequest.newBuilder()
                        .setPool("orders")
                        .setInstanceId(instance)
                        .setIncarnation(incarnation)
                        .setSeq(++seq)
                        .build());
    }

    private List<String> checks() {
        return findings(0).stream().map(Finding::getCheck).toList();
    }

    @Test
    void aPauseIsAWarningOnlyIfItMayHaveBeenForgotten() {
        node.operations()
                .pause(PauseRequest.newBuilder()
                        .setPool("orders")
                        .setRequestedBy("alice")
                        .setComment("disk swap")
                        .build());
        String text = " pause: paused, so no other instance takes over automatically; without an end time,"
                + " since 2023-11-14T22:13:20Z, by alice from 127.0.0.1: disk swap";

        assertFindings(3_599_000, "INFO" + text);
        assertFindings(3_600_000, "WARNING" + text);
    }

    @Test
    void aHandoverIsReportedWithItsEnd() {
        node.operations()
                .switchOver(SwitchOverRequest.newBuilder()
                        .setPool("orders")
                        .setTo("b")
                        .build());
        node.leases().checkIn(checkIn("orders", "a", 11, 2).setHoldingEpoch(1).build());

        assertFindings(0, "INFO drain: a is asked to stop, and b takes over; it stays primary if it doesn't within 1m");
    }

    @Test
    void aDualClaimIsReportedForADay() {
        node.leases().checkIn(checkIn("orders", "b", 12, 2).setHoldingEpoch(99).build());

        assertFindings(
                1_000,
                "PROBLEM dual-claim: b claimed epoch 99 within the last day, which was not granted to it: there may have"
                        + " been two primaries");
        assertFindings(Duration.ofDays(1).toMillis());
    }

    @Test
    void twoProcessesWithOneIdAreReported() {
        CheckInResponse challenge =
                node.leases().checkIn(checkIn("orders", "b", 13, 1).build());
        node.leases()
                .checkIn(checkIn("orders", "b", 13, 2)
                        .setNonce(challenge.getNonce())
                        .build());
        node.leases().checkIn(checkIn("orders", "b", 12, 2).build());

        assertFindings(0, "PROBLEM duplicate-id: two processes check in as b");
    }

    @Test
    void everyRiskySettingHasTheCommandThatCorrectsIt() {
        node.pools()
                .updatePoolSettings(UpdatePoolSettingsRequest.newBuilder()
                        .setPool("orders")
                        .setSettings(PoolSettings.newBuilder()
                                .setCheckInIntervalMs(1_200)
                                .setLeaseTtlMs(4_000)
                                .setSafetyMarginMs(50)
                                .setDrainTimeoutMs(1_000)
                                .setFailback(true)
                                .setHoldDownMs(0))
                        .build());

        assertThat(findings(0))
                .filteredOn(finding -> finding.getCheck().equals("settings"))
                .allMatch(finding -> finding.getTitle().isEmpty())
                .extracting(Finding::getRemedy)
                .containsExactly(
                        "coordctl pool set orders --lease-ttl 10s",
                        "coordctl pool set orders --drain-timeout 1200ms",
                        "coordctl pool set orders --safety-margin 400ms",
                        "coordctl pool set orders --hold-down 5m");
    }

    @Test
    void aLongStatedLeaseIsRiskyOnlyWithAnOperatorsDrainTimeout() {
        node.log.finalizeUpgrade();
        node.leases()
                .checkIn(checkIn("orders", "a", 11, 2)
                        .setHoldingEpoch(1)
                        .setLeaseTtlMs(3_600_000)
                        .build());
        assertFindings(0);

        node.pools()
                .updatePoolSettings(UpdatePoolSettingsRequest.newBuilder()
                        .setPool("orders")
                        .setSettings(PoolSettings.newBuilder().setDrainTimeoutMs(60_000))
                        .build());
        assertThat(findings(0))
                .extracting(Finding::getRemedy)
                .containsExactly("coordctl pool set orders --drain-timeout 15m");
    }

    @Test
    void aDeletedPoolIsAWarningOnlyIfAnInstanceWaits() {
        node.operations()
                .deletePool(DeletePoolRequest.newBuilder().setPool("orders").build());
        assertThat(findings(0)).extracting(Finding::getSeverity).containsExactly(Severity.SEVERITY_INFO);

        node.leases().checkIn(checkIn("orders", "b", 12, 2).build());
        assertThat(findings(0)).extracting(Finding::getSeverity).containsExactly(Severity.SEVERITY_WARNING);
    }

    private void assertFindings(long laterMillis, String... findings) {
        assertThat(findings(laterMillis))
                .extracting(finding -> finding.getSeverity().name().replace("SEVERITY_", "") + " " + finding.getCheck()
                        + ": " + finding.getText())
                .containsExactly(findings);
    }

    /** The findings when the node's wall clock shows a later time. */
    private List<Finding> findings(long laterMillis) {
        List<PoolView> views = new ArrayList<>();
        node.log.readStale(machine -> machine.view(new PoolName("orders")), new ReadCallback<>() {
            @Override
            public void succeeded(long logIndex, Optional<PoolView> result) {
                result.ifPresent(views::add);
            }

            @Override
            public void failed(CommandFailure commandFailure) {
                throw new AssertionError(commandFailure);
            }
        });
        return PoolFindings.of(views.get(0), false, START + laterMillis);
    }
}
