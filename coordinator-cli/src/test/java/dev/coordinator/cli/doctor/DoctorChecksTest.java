package dev.coordinator.cli.doctor;

import static dev.coordinator.cli.doctor.NodeViews.nodes;
import static dev.coordinator.cli.doctor.NodeViews.outside;
import static dev.coordinator.cli.doctor.NodeViews.silent;
import static dev.coordinator.cli.doctor.NodeViews.status;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.cli.GoldenFiles;
import dev.coordinator.cli.Samples;
import dev.coordinator.cli.cluster.NodeView;
import dev.coordinator.cli.cluster.QuorumStatus;
import dev.coordinator.cli.doctor.ClockRateProbe.ClockRateMeasurement;
import dev.coordinator.cli.doctor.Finding.Severity;
import dev.coordinator.cli.doctor.InspectionData.PoolReadResult;
import dev.coordinator.command.connection.FailureReason;
import dev.coordinator.command.connection.FailureReason.ReasonKind;
import dev.coordinator.command.text.TextLayout;
import dev.coordinator.v1.GetPolicyResponse;
import dev.coordinator.v1.ListSitesResponse;
import dev.coordinator.v1.Node;
import dev.coordinator.v1.NodeLink;
import dev.coordinator.v1.NodeRole;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.Site;
import dev.coordinator.v1.StatusResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks on samples of a cluster. */
class DoctorChecksTest {

    private static final FailureReason REFUSED = new FailureReason(ReasonKind.REFUSED, "connection refused");

    private static final Instant NOON = Instant.ofEpochSecond(Samples.NOON.getSeconds());

    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles();

    private List<NodeView> earlier = nodes(status("n1"), status("n2"), status("n3"));
    private List<NodeView> later = earlier;
    private final List<Pool> pools = new ArrayList<>(List.of(Samples.HELD));
    private final ListSitesResponse.Builder sites = ListSitesResponse.newBuilder();
    private Optional<GetPolicyResponse> policy = Optional.empty();
    private Optional<ClockRateMeasurement> clock = Optional.empty();

    @Test
    void aHealthyClusterHasNoProblemsOrWarnings() {
        clock = clock(2000);

        assertFindings();
        assertThat(report().hasProblem()).isFalse();
        golden.check("doctor", report().lines(TextLayout.NONE));
    }

    @Test
    void anUnreachableNodeIsAProblemAndSoIsAQuorumWithoutReserve() {
        later = nodes(status("n1"), status("n2"), silent("n3", REFUSED));

        assertFindings("problem quorum cluster", "problem reachability n3", "warning steadiness n3");
    }

    @Test
    void endpointsOfFormerNodesAreOnlyWarnings() {
        later = nodes(status("n1"), status("n2"), status("n3"), former(4), former(5), former(6));

        assertFindings("warning reachability n4:7400", "warning reachability n5:7400", "warning reachability n6:7400");
    }

    @Test
    void recoveryIsNotAdvisedWhileAMajorityResponds() {
        StatusResponse.Builder candidate =
                status("n1").setRole(NodeRole.NODE_ROLE_CANDIDATE).setLeaderId("");
        later = nodes(candidate, status("n2").setLeaderId(""), silent("n3", REFUSED), former(4));

        assertThat(report().entries().get(0).finding().remedy())
                .startsWith("start n3, and check that the nodes reach each other")
                .doesNotContain("recover");
    }

    @Test
    void readThroughAThirdNodeProvesTheQuorumOfALeaderThatThisMachineDoesNotReach() {
        StatusResponse.Builder bridge = status("n3")
                .addLinks(NodeLink.newBuilder().setFrom("n3").setTo("n1").setUp(true));
        StatusResponse.Builder cutOff =
                status("n2").setRole(NodeRole.NODE_ROLE_CANDIDATE).setLeaderId("");
        NodeView leader = NodeView.unreachable(
                "n1", "n1:7400", Optional.of(bridge.getNodes(0)), new FailureReason(ReasonKind.OTHER, "timed out"));
        later = nodes(leader, cutOff, bridge);
        assertThat(QuorumStatus.of(later).hasQuorum()).isFalse();

        later = nodes(leader, cutOff, later.get(2).provingQuorum());
        earlier = later;

        assertThat(QuorumStatus.of(later).hasQuorum()).isTrue();
        assertFindings("problem quorum cluster", "problem reachability n1", "warning leader-agreement n2");
    }

    @Test
    void nodeThatRespondsOnlyToThisMachineHasBrokenLinks() {
        later = nodes(
                status("n1").addLinks(down("n1", "n3")),
                status("n2").addLinks(down("n2", "n3")),
                status("n3").addLinks(down("n3", "n1")));

        assertFindings("warning links cluster", "warning links cluster");
        assertThat(report().entries().subList(0, 2))
                .extracting(entry -> entry.finding().message())
                .containsExactly(
                        "broken link: n1 and n3 both run, but don't reach each other",
                        "broken link: n2 does not reach n3, although n3 runs");
    }

    @Test
    void linkToANodeThatHasJustStartedOrIsSilentIsNotBroken() {
        NodeView silent = NodeView.unreachable(
                "n2",
                "n2:7400",
                Optional.of(status("n1").getNodes(1)),
                new FailureReason(ReasonKind.OTHER, "timed out"));
        later = nodes(
                status("n1").addLinks(down("n1", "n2")).addLinks(down("n1", "n3")),
                silent,
                status("n3").setUptimeMs(3_000));

        assertThat(report().entries()).noneMatch(entry -> entry.check().equals("links"));
    }

    private static NodeLink.Builder down(String from, String to) {
        return NodeLink.newBuilder().setFrom(from).setTo(to).setSilentMs(30_000);
    }

    @Test
    void aCallerForBackupsWithoutAnyBackupIsAWarning() {
        StatusResponse.Builder node = status("n1");
        node.getAccessBuilder().setExpectsBackups(true);
        later = nodes(node, status("n2"), status("n3"));

        assertFindings("warning backup cluster");
    }

    @Test
    void anyNodeCanNameTheCallerThatHasFilledTheBudget() {
        StatusResponse.Builder node = status("n3");
        node.getMemoryBuilder().setBudgetBytes(1_000).setLargestCaller("orders").setLargestShareBytes(880);
        later = nodes(status("n1"), status("n2"), node);

        assertFindings("warning largest-caller cluster");
    }

    @Test
    void eachSiteHasItsVerdict() {
        StatusResponse.Builder named = status("n1");
        named.getNodesBuilder(0).setSite("fra");
        later = nodes(named, status("n2"), status("n3"));
        sites.addSites(Site.newBuilder()
                .setName("fra")
                .setVerdict(dev.coordinator.v1.Finding.newBuilder()
                        .setSeverity(dev.coordinator.v1.Severity.SEVERITY_PROBLEM)
                        .setText("without fra: maybe no quorum, because n2 names no site"))
                .build());

        assertFindings("problem site-loss site fra", "warning site-loss n2", "warning site-loss n3");
    }

    private static NodeView former(int number) {
        return NodeView.unlisted(NodeView.AddressKind.UNKNOWN_ENDPOINT, "n" + number + ":7400", REFUSED);
    }

    @Test
    void withoutAMajorityTheNodesToStartAreListed() {
        later = nodes(
                status("n1"),
                silent("n2", new FailureReason(ReasonKind.OTHER, "no answer in time")),
                silent("n3", REFUSED));
        earlier = later;

        assertFindings("problem quorum cluster", "problem reachability n2", "problem reachability n3");
        assertThat(report().entries().get(0).finding().remedy()).contains("n2, n3");
    }

    @Test
    void aNodeOfAnotherClusterIsAProblem() {
        later = nodes(status("n1"), status("n2"), status("x").setClusterId("test"));

        assertFindings("problem one-cluster cluster");
    }

    @Test
    void aNodeWithoutALeaderIsAWarning() {
        later = nodes(
                status("n1"),
                status("n2"),
                status("n3").setRole(NodeRole.NODE_ROLE_CANDIDATE).setLeaderId(""));

        assertFindings("problem quorum cluster", "warning leader-agreement n3");
    }

    @Test
    void aNodeOutsideTheClusterIsAWarning() {
        later = nodes(status("n1"), status("n2"), status("n3"), outside(status("n4")));
        assertFindings("warning change n4");
    }

    @Test
    void whatANodeFindsAboutItselfIsRepeated() {
        later = nodes(
                status("n1").addFindings(problem("quorum", "")),
                status("n2").addFindings(problem("quorum", "n2")).addFindings(finding("disk-space", "n2")),
                status("n3").addFindings(finding("lag", "n2")));

        assertFindings("warning disk-space n2");
    }

    @Test
    void findingsOfTheLeaderAboutTheClusterAndOtherNodesAreRepeatedOnce() {
        later = nodes(
                status("n1")
                        .addFindings(finding("quorum", ""))
                        .addFindings(finding("versions", ""))
                        .addFindings(finding("reachability", "n2"))
                        .addFindings(finding("change", "n3")),
                status("n2"),
                status("n3").addFindings(finding("change", "n3")));

        assertFindings(
                "warning quorum cluster", "warning versions cluster", "warning reachability n2", "warning change n3");
    }

    /** A partition in one direction: n3 receives from the leader, and its responses are lost. */
    @Test
    void aQuorumWithoutReserveIsAProblemEvenIfOnlyTheLeaderSeesIt() {
        later = nodes(
                status("n1")
                        .addFindings(problem("quorum", "").setText("one more lost node means no quorum"))
                        .addFindings(finding("reachability", "n3").setText("does not respond to the leader")),
                status("n2"),
                status("n3"));
        assertFindings("warning reachability n3");

        earlier = later;
        assertFindings("problem quorum cluster", "warning reachability n3");
        assertThat(report().entries())
                .filteredOn(entry -> entry.check().equals("quorum"))
                .hasSize(1);
    }

    @Test
    void aFollowerThatIsBehindIsReportedOnce() {
        later = nodes(
                status("n1").addFindings(finding("lag", "n2").setText("is 12000 log entries behind")),
                status("n2").setAppliedIndex(99).addFindings(finding("lag", "n2")),
                status("n3"));

        assertFindings("warning lag n2");
    }

    /** The status may be 10 s old, and the limit is 5 s. */
    @Test
    void anOldStatusExplainsOnlyAClockThatIsBehind() {
        later = nodes(
                status("n1").setWallTimeMs(NOON.toEpochMilli() - 15_000),
                status("n2").setWallTimeMs(NOON.toEpochMilli() - 15_001),
                status("n3").setWallTimeMs(NOON.toEpochMilli() + 5_001));

        assertFindings("warning wall-clock n2", "warning wall-clock n3");
    }

    private static dev.coordinator.v1.Finding.Builder problem(String check, String node) {
        return finding(check, node).setSeverity(dev.coordinator.v1.Severity.SEVERITY_PROBLEM);
    }

    private static dev.coordinator.v1.Finding.Builder finding(String check, String node) {
        return dev.coordinator.v1.Finding.newBuilder()
                .setCheck(check)
                .setSeverity(dev.coordinator.v1.Severity.SEVERITY_WARNING)
                .setNodeId(node)
                .setText("has 0.5 of 10.0 GiB free on its data disk");
    }

    @Test
    void aRestartAndAnElectionDuringTheObservationAreReported() {
        later = nodes(
                status("n1").setTerm(8),
                status("n2").setTerm(8),
                status("n3").setTerm(8).setUptimeMs(5));

        assertFindings("problem steadiness n3", "warning elections cluster");
    }

    @Test
    void aFollowerIsBehindWhenItHasNotAppliedEarlierCommits() {
        later = nodes(status("n1").setAppliedIndex(900), status("n2").setAppliedIndex(99), status("n3"));

        assertFindings("warning lag n2");
    }

    @Test
    void nodesWithDifferentLogsAreOneProblem() {
        later = nodes(
                status("n1").setNodes(1, Node.newBuilder().setNodeId("n2").setContradicted(true)),
                status("n2")
                        .setNodes(0, Node.newBuilder().setNodeId("n1").setContradicted(true))
                        .setNodes(2, Node.newBuilder().setNodeId("n3").setContradicted(false)),
                silent("n3", REFUSED));

        assertThat(report().entries())
                .filteredOn(entry -> entry.check().equals("same-log"))
                .singleElement()
                .satisfies(entry -> assertThat(entry.finding().severity()).isEqualTo(Severity.PROBLEM))
                .satisfies(entry -> assertThat(entry.finding().message()).contains("n1", "n2"));
    }

    @Test
    void differentVersionsAreAWarning() {
        later = nodes(status("n1"), status("n2").setVersion("1.3.0"), status("n3"));
        assertFindings("warning versions cluster");

        later = nodes(
                status("n1").setVersion("2"),
                status("n2").setVersion("2"),
                status("n3").setVersion("2"));
        assertFindings("warning versions cluster");
    }

    @Test
    void differentListsOfNodesAreAWarning() {
        later = nodes(
                status("n1"),
                status("n2"),
                status("n3").addNodes(Node.newBuilder().setNodeId("n4")));

        assertFindings("warning membership cluster");
    }

    @Test
    void aClockRateBeyondTheSafetyMarginIsAProblemAndALesserErrorAWarning() {
        clock = clock(2100);
        assertFindings("warning clock-rate n1");
        clock = clock(1900);
        assertFindings("warning clock-rate n1");
        clock = clock(2300);
        assertFindings("problem clock-rate n1");
        clock = clock(0);
        assertFindings("problem clock-rate n1");
    }

    @Test
    void aClockRateWithinThePrecisionOfTheReadingsIsNoError() {
        assertThat(clock(2014).orElseThrow().rateError()).isZero();
        assertThat(clock(1990).orElseThrow().rateError()).isZero();
        clock = Optional.of(new ClockRateMeasurement(
                "n1", false, Duration.ofMillis(900), Duration.ofMillis(1990), Duration.ofMillis(2014)));

        assertFindings();
    }

    @Test
    void aShortObservationCannotCompareClocks() {
        clock = Optional.of(new ClockRateMeasurement(
                "n1", true, Duration.ofMillis(100), Duration.ofMillis(60), Duration.ofMillis(160)));

        assertFindings();
        assertThat(report().entries())
                .filteredOn(entry -> entry.check().equals("clock-rate"))
                .extracting(entry -> entry.finding().message())
                .singleElement()
                .asString()
                .contains("--observe");
    }

    @Test
    void findingsOfThePoolsAreRepeatedIfTheyNeedAttention() {
        pools.add(Samples.VACANT);
        pools.add(Samples.HELD.toBuilder()
                .addFindings(Samples.NO_SUCCESSOR)
                .addFindings(Samples.PAUSED)
                .build());

        assertFindings("problem primary pool billing", "warning successor pool orders");
        assertThat(report().poolsWithFindings()).containsExactly("billing", "orders");
    }

    @Test
    void aNodeOfAReleaseThatIsTooOldIsAProblem() {
        later = nodes(status("n1").setRulesVersion(9), status("n2").setNewestRulesVersion(9), status("n3"));

        assertFindings("problem versions n2");
        assertThat(report().entries().get(0).finding().remedy()).startsWith("upgrade to 2.0.0 first");
    }

    @Test
    void wrongWallClocksAndLostDataAreReported() {
        later = nodes(status("n1"), status("n2").setWallTimeMs(NOON.toEpochMilli() + 60_000), status("n3"));
        assertFindings("warning wall-clock n2");

        later = nodes(status("n1"), status("n2"), status("n3").setWaitingToBeAdded(true));
        assertFindings("problem change n3");
    }

    @Test
    void poolsReadWithoutAQuorumAreAWarningAndUnreadableOnesAProblem() {
        assertFindings(
                DoctorReport.of(inspectionData(new PoolReadResult(pools, pools.size(), 0, "n1", ""))),
                "warning pools-readable pools");
        assertFindings(
                DoctorReport.of(inspectionData(PoolReadResult.failed("n1 connection lost"))),
                "problem pools-readable pools");
    }

    @Test
    void poolsThatTheCallerMayNotReadAreAWarning() {
        earlier = nodes(
                status("n1").setPools(40),
                status("n2").setPools(40),
                status("n3").setPools(40));
        later = earlier;

        assertFindings("warning pools-readable pools");
    }

    @Test
    void sitesBeyondTheLimitOfTheNodesAreAWarning() {
        StatusResponse.Builder named = status("n1");
        named.getNodesBuilderList().forEach(node -> node.setSite("fra"));
        later = nodes(named, named.clone().setNodeId("n2"), named.clone().setNodeId("n3"));
        sites.setTruncated(true).addSitesBuilder().setName("fra");

        assertThat(SiteChecks.siteLoss(inspectionData(PoolReadResult.failed("unread"))))
                .singleElement()
                .satisfies(finding -> assertThat(finding.message()).contains("the loss of some was not checked"));
    }

    @Test
    void checksOfAllNodesAreNotOkWhileOneDoesNotRespond() {
        assertThat(report().entries())
                .extracting(DoctorReport.CheckFinding::check)
                .contains("versions", "lag");

        later = nodes(status("n1"), status("n2"), silent("n3", REFUSED));

        assertThat(report().entries())
                .extracting(DoctorReport.CheckFinding::check)
                .contains("reachability")
                .doesNotContain("versions", "lag");
    }

    @Test
    void onlyAClusterWithoutACapIsToldWhatARestoreCosts() {
        policy = Optional.of(
                GetPolicyResponse.newBuilder().setMaxLeaseTtlMs(3_600_000).build());
        assertFindings();

        policy = Optional.of(
                GetPolicyResponse.newBuilder().setMaxLeaseTtlMs(10_800_000).build());
        assertFindings("warning restore-wait cluster");
    }

    @Test
    void withoutEndpointsTheRemedyIsAConnectionFile() {
        List<NodeView> none = List.of();
        InspectionData data = new InspectionData(
                NOON,
                "1.2.3",
                "the default",
                none,
                none,
                Duration.ZERO,
                Duration.ZERO,
                Optional.empty(),
                PoolReadResult.failed("unread"),
                sites.build(),
                List.of(),
                policy);

        assertThat(NodeChecks.reachability(data))
                .singleElement()
                .satisfies(finding -> assertThat(finding.remedy()).contains("--connection DIR/admin.connection"));
    }

    private static Optional<ClockRateMeasurement> clock(long clusterMillis) {
        return Optional.of(new ClockRateMeasurement(
                "n1", true, Duration.ofMillis(clusterMillis), Duration.ofMillis(1990), Duration.ofMillis(2014)));
    }

    /** Level, check and subject of all findings that need attention; their sentences are in the golden file. */
    private void assertFindings(String... findings) {
        assertFindings(report(), findings);
    }

    private void assertFindings(DoctorReport doctorReport, String... findings) {
        DoctorReport attention = new DoctorReport(doctorReport.entries().stream()
                .filter(entry -> entry.finding().severity() != Severity.OK)
                .toList());
        assertThat(attention.entries())
                .extracting(entry -> entry.finding().severity().label() + " " + entry.check() + " "
                        + entry.finding().subject())
                .containsExactly(findings);
        golden.check("doctor", attention.lines(TextLayout.NONE));
    }

    private DoctorReport report() {
        return DoctorReport.of(inspectionData(new PoolReadResult(pools, pools.size(), 0, "", "")));
    }

    private InspectionData inspectionData(PoolReadResult reading) {
        return new InspectionData(
                NOON,
                "1.2.3",
                "--endpoints",
                earlier,
                later,
                Duration.ofSeconds(10),
                Duration.ofSeconds(2),
                clock,
                reading,
                sites.build(),
                List.of(),
                policy);
    }
}
