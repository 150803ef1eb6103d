package dev.coordinator.server.api.work;

import static dev.coordinator.server.api.TestNode.checkIn;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.common.work.ReportedWork;
import dev.coordinator.lease.RulesVersion;
import dev.coordinator.server.api.TestNode;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.Finding;
import dev.coordinator.v1.GetInstanceRequest;
import dev.coordinator.v1.GetPoolRequest;
import dev.coordinator.v1.HostImage;
import dev.coordinator.v1.HostReport;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.KilledWork;
import dev.coordinator.v1.LeaveRequest;
import dev.coordinator.v1.WorkKind;
import dev.coordinator.v1.WorkReport;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What readers see of the report of a host, also during the upgrade from 2.0.0. The node begins with the rules of that release. */
final class HostReportsTest {

    private static final HostReport GROUP = HostReport.newBuilder()
            .setKind(WorkKind.WORK_KIND_GROUP)
            .setInstalled(true)
            .setStartLimitMs(660_000)
            .addAllMembers(List.of("192.0.2.10", "the project /srv/shop"))
            .addFloatingIps("192.0.2.10")
            .addImages(HostImage.newBuilder().setName("db").setId("2c3d"))
            .addImages(HostImage.newBuilder().setName("web").setId("0a1b").setContent("ff"))
            .setOutsideGate("the container web is outside the gate")
            .addAllUndeclared(List.of("timer=report.timer", "local-data"))
            .setKilled(KilledWork.newBuilder().setEpoch(3).setText("web, after 10s"))
            .setFailedHook("the on-primary hook exited with 2")
            .build();

    /** The same, as a host of 2.0.0 sends it. */
    private static final Map<String, String> LABELS = Map.ofEntries(
            Map.entry("coordinator/installed", "true"),
            Map.entry("coordinator/started-epoch", "3"),
            Map.entry("coordinator/still-starting", "660"),
            Map.entry("coordinator/members", "the group (192.0.2.10, the project /srv/shop)"),
            Map.entry("coordinator/floating-ips", "192.0.2.10"),
            Map.entry("coordinator/images", "db=2c3d web=0a1b"),
            Map.entry("coordinator/image-contents", "web=ff"),
            Map.entry("coordinator/outside-gate", "the container web is outside the gate"),
            Map.entry("coordinator/undeclared", "timer=report.timer local-data"),
            Map.entry("coordinator/killed", "3 web, after 10s"),
            Map.entry("coordinator/hook-failed", "the on-primary hook exited with 2"));

    private TestNode node;
    private long seq;

    @BeforeEach
    void start() throws IOException {
        node = TestNode.start();
        node.log.raiseRules(RulesVersion.V10);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void aReportIsStoredWithoutLabels() {
        node.log.finalizeUpgrade();

        send(request("a", GROUP));

        assertThat(instance("a").getWork()).isEqualTo(work(GROUP));
        assertThat(instance("a").getLabelsMap()).containsOnlyKeys("host");
    }

    @Test
    void nodesAndCommandsOfThePreviousReleaseGetLabelsUntilTheUpgradeIsFinalized() {
        send(request("a", GROUP));

        assertThat(instance("a").getLabelsMap()).containsAllEntriesOf(LABELS);
        assertThat(instance("a").getWork()).isEqualTo(work(GROUP));

        node.log.finalizeUpgrade();
        send(request("a", GROUP));

        assertThat(instance("a").getLabelsMap()).containsOnlyKeys("host");
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "UNRECOGNIZED")
    void theKindIsKnownBeforeTheUpgradeIsFinalized(WorkKind kind) {
        send(request(
                "a", HostReport.newBuilder().setKind(kind).setInstalled(true).build()));

        assertThat(instance("a").getWork().getHost().getKind()).isEqualTo(kind);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aHostOfThePreviousReleaseReadsLikeANewOne(boolean isFinalized) {
        if (isFinalized) {
            node.log.finalizeUpgrade();
        }

        send(checkIn("orders", "a", 7, ++seq)
                .putAllLabels(LABELS)
                .setWork(WorkReport.newBuilder().setStartedEpoch(3)));
        send(request("b", GROUP));

        assertThat(instance("a").getWork()).isEqualTo(work(GROUP));
        assertThat(checks()).contains("outside-gate", "undeclared").doesNotContain("members-differ", "images-differ");
    }

    @ParameterizedTest
    @CsvSource({
        "coordinator/job-file, true, WORK_KIND_CRONTAB",
        "coordinator/passed-epoch, true, WORK_KIND_PROGRAM",
        "host, false, WORK_KIND_UNSPECIFIED"
    })
    void theKindOfAHostOfThePreviousReleaseFollowsFromItsLabels(String label, boolean isElectable, WorkKind kind) {
        send(checkIn("orders", "a", 7, ++seq)
                .putLabels("coordinator/installed", "true")
                .putLabels(label, "1")
                .setElectable(isElectable));

        assertThat(instance("a").getWork().getHost().getKind()).isEqualTo(kind);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aHostWithAllLabelsOfItsUserIsMissedAndHasItsFindings(boolean isFinalized) {
        if (isFinalized) {
            node.log.finalizeUpgrade();
        }
        Map<String, String> own = new HashMap<>();
        for (int i = 0; i < 16; i++) {
            own.put("key-" + i, "value");
        }

        send(request("a", GROUP).putAllLabels(own));
        assertThat(checks()).contains("undeclared");
        assertThat(instance("a").getLabelsMap()).containsAllEntriesOf(own).containsEntry("host", "a");

        node.leases()
                .leave(LeaveRequest.newBuilder()
                        .setPool("orders")
                        .setInstanceId("a")
                        .setIncarnation(7)
                        .setSeq(++seq)
                        .build());
        node.log.pass(Duration.ofDays(2).toMillis());

        assertThat(checks()).contains("hosts-stopped");
    }

    @Test
    void anApplicationHasNoReport() {
        send(checkIn("orders", "a", 7, ++seq).putLabels("zone", "1"));

        assertThat(instance("a").hasWork()).isFalse();
    }

    @Test
    void aReportBeyondItsLimitsIsShortened() {
        node.log.finalizeUpgrade();

        send(request(
                "a",
                HostReport.newBuilder()
                        .addAllMembers(Collections.nCopies(70, "x\n".repeat(150)))
                        .build()));

        assertThat(instance("a").getWork().getHost().getMembersList())
                .hasSize(64)
                .allSatisfy(member -> assertThat(member).hasSize(256).doesNotContain("\n"));
    }

    @Test
    void aMoveWarnsOfAGapInTheGateAndNamesAKill() {
        send(request("a", GROUP));

        ReportedWork work = new ReportedWork(instance("a"));

        assertThat(work.warning()).contains("a can run work without the lease: the container web is outside the gate");
        assertThat(work.killIn(3)).contains("work was killed on a: web, after 10s");
        assertThat(work.killIn(4)).isEmpty();
    }

    private static WorkReport work(HostReport host) {
        return WorkReport.newBuilder().setStartedEpoch(3).setHost(host).build();
    }

    private CheckInRequest.Builder request(String id, HostReport host) {
        return checkIn("orders", id, 7, ++seq).setWork(work(host));
    }

    private void send(CheckInRequest.Builder request) {
        node.leases().checkIn(request.build());
    }

    private Instance instance(String id) {
        return node.pools()
                .getInstance(GetInstanceRequest.newBuilder()
                        .setPool("orders")
                        .setInstanceId(id)
                        .build())
                .getInstance();
    }

    private List<String> checks() {
        return node
                .pools()
                .getPool(GetPoolRequest.newBuilder().setPool("orders").build())
                .getPool()
                .getFindingsList()
                .stream()
                .map(Finding::getCheck)
                .toList();
    }
}
