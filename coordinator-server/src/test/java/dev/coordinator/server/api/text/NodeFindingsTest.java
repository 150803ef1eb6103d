package dev.coordinator.server.api.text;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.v1.AccessRules;
import dev.coordinator.v1.ListenerCertificate;
import dev.coordinator.v1.LogWrites;
import dev.coordinator.v1.Node;
import dev.coordinator.v1.NodeRole;
import dev.coordinator.v1.NodeStanding;
import dev.coordinator.v1.StatusResponse;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Findings of n1, the leader of three nodes. */
final class NodeFindingsTest {

    private static final long NOW = 1_772_366_400_000L;
    private static final long DAY = Duration.ofDays(1).toMillis();

    @Test
    void theRemedyForACertificateFitsANodeOfSetup() {
        StatusResponse.Builder status = StatusResponse.newBuilder()
                .setNodeId("n1")
                .setWallTimeMs(10)
                .setAccess(AccessRules.newBuilder().setSetupRevision(1))
                .addCertificates(
                        ListenerCertificate.newBuilder().setListener("api").setNotAfterMs(20));

        assertThat(NodeFindings.of(status, false))
                .anyMatch(found -> found.getRemedy().equals("coordctl setup DIR --renew --push"));
        assertThat(NodeFindings.of(status.setWallTimeMs(30), false))
                .anyMatch(found -> found.getRemedy().endsWith("install n1.node"));
    }

    @Test
    void aHealthyNodeHasNone() {
        assertFindings(status());
    }

    @Test
    void onlyTheLeaderJudgesTheQuorum() {
        StatusResponse.Builder reduced = status().setNodes(2, node("n3", false));

        assertFindings(
                reduced,
                "PROBLEM quorum : one more lost node means no quorum: 2 of 3 voters follow the leader",
                "WARNING reachability n3: does not respond to the leader");
        assertFindings(
                reduced.setNodes(1, node("n2", false)),
                "PROBLEM quorum : no quorum: only 1 of 3 voters are reachable, so no lease is granted or renewed",
                "WARNING reachability n2: does not respond to the leader",
                "WARNING reachability n3: does not respond to the leader");
        assertFindings(status().setRole(NodeRole.NODE_ROLE_FOLLOWER));
        assertFindings(
                status().setRole(NodeRole.NODE_ROLE_CANDIDATE).setLeaderId(""),
                "PROBLEM quorum n1: knows no leader; if a majority knows none, no lease is granted or renewed");
    }

    @Test
    void nodesThatJoinOrLagAreReported() {
        assertFindings(
                status().setNodes(1, node("n2", true).setBehind(10_000))
                        .addNodes(node("n4", true).setStanding(NodeStanding.NODE_STANDING_JOINING)),
                "WARNING lag n2: is 10000 log entries behind",
                "WARNING change n4: is joining; no other node can join or leave until then");
    }

    @ParameterizedTest
    @CsvSource({
        "900, 1500,    999000,  ''",
        "900, 1500,    1000000, WARNING",
        "900, 100000,  250000,  WARNING",
        "900, 1000000, 3000000, PROBLEM",
        "60,  400000,  400000,  ''"
    })
    void slowDisksAreAWarningAndVerySlowOnesAProblem(long count, long p99, long max, String severity) {
        LogWrites writes = LogWrites.newBuilder()
                .setCount(count)
                .setMedianUs(900)
                .setP99Us(p99)
                .setMaxUs(max)
                .build();

        assertThat(NodeFindings.of(status().setLogWrites(writes), false))
                .extracting(finding -> finding.getSeverity().name().replace("SEVERITY_", ""))
                .isEqualTo(severity.isEmpty() ? List.of() : List.of(severity));
    }

    @Test
    void aDiskThatIsNearlyFullIsReported() {
        assertFindings(
                status().setDiskTotalBytes(10L << 30).setDiskFreeBytes(512L << 20),
                "WARNING disk-space n1: has 0.5 of 10.0 GiB free on its data disk; the node stops when the disk is full");
    }

    @ParameterizedTest(name = "{1} of {0} MiB free")
    @CsvSource({
        "10240, 500, PROBLEM",
        "10240, 0, PROBLEM",
        "4000000, 40000, WARNING",
        "4000000, 1000, PROBLEM",
        "1000, 80, WARNING"
    })
    void aDiskThatIsAboutToBeFullIsAProblem(long totalMebibytes, long freeMebibytes, String severity) {
        assertThat(NodeFindings.of(
                        status().setDiskTotalBytes(totalMebibytes << 20).setDiskFreeBytes(freeMebibytes << 20), false))
                .extracting(finding -> finding.getSeverity().name())
                .containsExactly("SEVERITY_" + severity);
    }

    @ParameterizedTest(name = "{1} minutes left of a warning of {0} hours")
    @CsvSource({"720, 10081, WARNING", "720, 10080, PROBLEM", "720, 1, PROBLEM", "6, 91, WARNING", "6, 90, PROBLEM"})
    void aCertificateThatIsAboutToExpireIsAProblem(long warningHours, long minutesLeft, String severity) {
        long end = NOW + minutesLeft * 60_000;
        ListenerCertificate.Builder certificate =
                ListenerCertificate.newBuilder().setNotAfterMs(end).setWarnFromMs(end - warningHours * 3_600_000);

        assertThat(NodeFindings.of(status().addCertificates(certificate), false))
                .extracting(finding -> finding.getSeverity().name())
                .containsExactly("SEVERITY_" + severity);
    }

    @Test
    void aCaThatIsAboutToExpireIsAProblemUnlessALaterOneMayHaveReplacedIt() {
        ListenerCertificate.Builder certificate =
                ListenerCertificate.newBuilder().setNotAfterMs(NOW + 90 * DAY).setWarnFromMs(NOW + 60 * DAY);
        certificate
                .addIssuersBuilder()
                .setTrusted(true)
                .setNotAfterMs(NOW + DAY)
                .setWarnFromMs(NOW - 29 * DAY);
        assertThat(NodeFindings.of(status().addCertificates(certificate), false))
                .extracting(finding -> finding.getSeverity().name())
                .containsExactly("SEVERITY_PROBLEM");

        certificate
                .addIssuersBuilder()
                .setTrusted(true)
                .setNotAfterMs(NOW + 90 * DAY)
                .setWarnFromMs(NOW + 60 * DAY);
        assertThat(NodeFindings.of(status().addCertificates(certificate), false))
                .extracting(finding -> finding.getSeverity().name())
                .containsExactly("SEVERITY_WARNING");

        certificate.getIssuersBuilder(0).setOwnChain(true);
        assertThat(NodeFindings.of(status().addCertificates(certificate), false))
                .extracting(finding -> finding.getSeverity().name())
                .containsExactly("SEVERITY_PROBLEM");
    }

    @Test
    void certificatesAreReportedBeforeTheyExpire() {
        ListenerCertificate.Builder certificate =
                ListenerCertificate.newBuilder().setListener("api");

        assertFindings(status().addCertificates(
                        certificate.setNotAfterMs(NOW + 30 * DAY).setWarnFromMs(NOW)));
        assertFindings(
                status().addCertificates(
                                certificate.setNotAfterMs(NOW + 8 * DAY).setWarnFromMs(NOW - 22 * DAY)),
                "WARNING certificates n1: its api certificate expires in 8d, at 2026-03-09T12:00:00Z");
        assertFindings(
                status().addCertificates(certificate.setNotAfterMs(NOW)),
                "PROBLEM certificates n1: its api certificate expired at 2026-03-01T12:00:00Z; new connections fail");
    }

    @Test
    void anIntermediateThatEndsFirstIsReportedAndAShortLivedCertificateIsNot() {
        ListenerCertificate.Builder certificate = ListenerCertificate.newBuilder()
                .setListener("api")
                .setNotAfterMs(NOW + DAY)
                .setWarnFromMs(NOW + DAY * 3 / 4);
        assertFindings(status().addCertificates(certificate));

        certificate
                .addIssuersBuilder()
                .setSubject("CN=Middle")
                .setNotAfterMs(NOW + 3 * DAY)
                .setWarnFromMs(NOW - DAY);
        assertFindings(
                status().addCertificates(certificate),
                "WARNING certificates n1: the intermediate CN=Middle in its api certificate chain expires in 3d, at"
                        + " 2026-03-04T12:00:00Z");
    }

    @ParameterizedTest
    @CsvSource({"n1.example:7400, 1", "10.0.0.1:7400, 1", "127.0.0.1:7400, 0", "localhost:7400, 0", "[::1]:7400, 0"})
    void aNodeWithoutAccessRulesIsReportedIfOtherHostsReachIt(String address, int findings) {
        StatusResponse.Builder status =
                status().clearAccess().setNodes(0, node("n1", true).setApiAddress(address));

        assertThat(NodeFindings.of(status, false))
                .hasSize(findings)
                .allMatch(each -> each.getCheck().equals("access"));
    }

    private static void assertFindings(StatusResponse.Builder status, String... findings) {
        assertThat(NodeFindings.of(status, false))
                .extracting(finding -> finding.getSeverity().name().replace("SEVERITY_", "") + " " + finding.getCheck()
                        + " " + finding.getNodeId() + ": " + finding.getText())
                .containsExactly(findings);
    }

    private static StatusResponse.Builder status() {
        return StatusResponse.newBuilder()
                .setNodeId("n1")
                .setRole(NodeRole.NODE_ROLE_LEADER)
                .setLeaderId("n1")
                .setWallTimeMs(NOW)
                .setAccess(AccessRules.newBuilder().setLoadedMs(1))
                .addNodes(node("n1", true))
                .addNodes(node("n2", true))
                .addNodes(node("n3", true));
    }

    private static Node.Builder node(String id, boolean withinReach) {
        return Node.newBuilder()
                .setNodeId(id)
                .setApiAddress(id + ":7400")
                .setStanding(NodeStanding.NODE_STANDING_MEMBER)
                .setWithinReach(withinReach);
    }
}
