package dev.coordinator.server.api.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.coordinator.common.text.SiteName;
import dev.coordinator.server.api.TestNode;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.NodePlacement;
import dev.coordinator.server.link.ElectionTimeout;
import dev.coordinator.server.link.LinkState.VotingAbility;
import dev.coordinator.server.link.QuorumForecast;
import dev.coordinator.server.membership.LinkedNodes;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CordonRequest;
import dev.coordinator.v1.HostProblem;
import dev.coordinator.v1.HostProblemKind;
import dev.coordinator.v1.JobReport;
import dev.coordinator.v1.ListSitesRequest;
import dev.coordinator.v1.ListSitesResponse;
import dev.coordinator.v1.OverviewServiceGrpc;
import dev.coordinator.v1.PauseRequest;
import dev.coordinator.v1.Site;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The verdicts on the loss of each site. n1 leads. {@code SiteCampaign} compares them with real nodes. */
final class SiteCensusTest {

    private static List<String> verdicts(LinkedNodes nodes) {
        return new SiteCensus(nodes.run(15).seenBy(1))
                .response(Optional.of(new NodeId("n1"))).getSitesList().stream()
                        .map(site -> site.getVerdict().getSeverity().name().substring("SEVERITY_".length()) + " "
                                + site.getVerdict().getText())
                        .toList();
    }

    @Test
    void threeSitesSurviveTheLossOfEach() {
        assertThat(verdicts(new LinkedNodes("fra", "ams", "hel*")
                        .delay(1, 2, 12)
                        .delay(1, 3, 75)
                        .delay(2, 3, 81)))
                .containsExactly(
                        "INFO without ams: fra and hel keep a quorum (75ms)",
                        "INFO without fra: ams and hel keep a quorum (81ms)",
                        "INFO without hel: ams and fra keep a quorum (12ms)");
    }

    @Test
    void brokenLinkBetweenFollowersMakesTheThirdSiteNecessary() {
        LinkedNodes nodes = new LinkedNodes("fra", "ams", "hel").cut(2, 3);

        assertThat(verdicts(nodes))
                .containsExactly(
                        "INFO without ams: fra and hel keep a quorum (1.0ms)",
                        "PROBLEM without fra: no quorum, because n2 and n3 don't reach each other",
                        "INFO without hel: ams and fra keep a quorum (1.0ms)");
        assertThat(QuorumForecast.weakestPoint(nodes.seenBy(1))).contains(Set.of(new NodeId("n1")));
    }

    @Test
    void linkThatWorksOneWayLeavesItToTheLogs() {
        assertThat(verdicts(new LinkedNodes("fra", "ams", "hel").block(3, 2)))
                .contains("PROBLEM without fra: maybe no quorum, because n3 does not reach n2");
    }

    @Test
    void twoOfThreeNodesInOneSiteMakeItNecessary() {
        assertThat(verdicts(new LinkedNodes("fra", "fra", "ams")))
                .containsExactly(
                        "INFO without ams: fra keeps a quorum (1.0ms)",
                        "WARNING without fra: no quorum, because 1 of 3 voters remains");
    }

    @Test
    void nodeThatIsDownMakesBothOtherSitesNecessary() {
        assertThat(verdicts(new LinkedNodes("fra", "ams", "hel").run(3).stop(3)))
                .containsExactly(
                        "PROBLEM without ams: no quorum, because 1 of 3 voters remains while n3 is down or cut off",
                        "PROBLEM without fra: no quorum, because 1 of 3 voters remains while n3 is down or cut off",
                        "INFO without hel: ams and fra keep a quorum (1.0ms)");
    }

    @Test
    void stalledNodeMayBeUnableToVote() {
        LinkedNodes nodes = new LinkedNodes("fra", "ams", "hel*").stall(3);

        assertThat(verdicts(nodes))
                .containsExactly(
                        "PROBLEM without ams: maybe no quorum, because n3 is stalled",
                        "PROBLEM without fra: maybe no quorum, because n3 is stalled",
                        "INFO without hel: ams and fra keep a quorum (1.0ms)");
        assertThat(nodes.seenBy(3).ableVoters())
                .as("by the reports of the others")
                .doesNotContain(new NodeId("n3"));
    }

    @Test
    void nodeThatHasLostItsDataIsNoVoter() {
        LinkedNodes nodes = new LinkedNodes("fra", "ams", "hel*").loseData(3);

        assertThat(verdicts(nodes))
                .containsExactly(
                        "PROBLEM without ams: no quorum, because 1 of 3 voters remains while n3 has lost its data",
                        "PROBLEM without fra: no quorum, because 1 of 3 voters remains while n3 has lost its data",
                        "INFO without hel: ams and fra keep a quorum (1.0ms)");
        assertThat(nodes.cut(1, 3).run(10).seenBy(1).abilityOf(new NodeId("n3")))
                .as("by the report of n2")
                .isEqualTo(VotingAbility.DATA_LOST);
    }

    @Test
    void siteThatNoRunningNodeHasSeenStillCounts() {
        assertThat(verdicts(new LinkedNodes("fra", "fra", "ams", "ams", "hel*").stop(5)))
                .containsExactly(
                        "PROBLEM without ams: no quorum, because 2 of 5 voters remain while n5 is down or cut off",
                        "PROBLEM without fra: no quorum, because 2 of 5 voters remain while n5 is down or cut off");
    }

    @Test
    void siteIsNotKnownToBeSurvivedWhileAPoolDependsOnInstancesWithoutOne() throws IOException {
        try (TestNode node = TestNode.start()) {
            checkIn(node, "spread", "ams", "fra");
            assertThat(survivesLossOfAms(node)).isTrue();

            checkIn(node, "half-named", "ams", "");

            assertThat(survivesLossOfAms(node)).isFalse();
        }
    }

    @Test
    void nodesThatSpellOneSiteDifferentlyAreLostTogether() {
        assertThat(verdicts(new LinkedNodes("fra", "FRA", "ams")))
                .containsExactly(
                        "INFO without ams: fra keeps a quorum (1.0ms)",
                        "WARNING without fra: no quorum, because 1 of 3 voters remains; fra is also spelled FRA");
    }

    @Test
    void instanceThatSpellsTheSiteDifferentlyIsNoStandby() throws IOException {
        try (TestNode node = TestNode.start()) {
            checkIn(node, "orders", "AMS", "Ams");

            assertThat(survivesLossOfAms(node)).isFalse();
        }
    }

    @Test
    void standbyThatDoubtsItsStartDoesNotCount() throws IOException {
        try (TestNode node = TestNode.start()) {
            node.log.finalizeUpgrade();
            checkIn(node, "orders", "ams");
            CheckInRequest.Builder standby =
                    TestNode.checkIn("orders", "b", 7, 1).putLabels(SiteName.LABEL, "fra");
            HostProblem.Builder doubt =
                    HostProblem.newBuilder().setKind(HostProblemKind.HOST_PROBLEM_KIND_START_DOUBTED);

            node.leases()
                    .checkIn(standby.setJobReport(JobReport.newBuilder().addProblems(doubt))
                            .build());
            assertThat(survivesLossOfAms(node)).isFalse();

            node.leases().checkIn(standby.setSeq(2).clearJobReport().build());
            assertThat(survivesLossOfAms(node)).isTrue();
        }
    }

    private static boolean survivesLossOfAms(TestNode pools) {
        SiteCensus census =
                new SiteCensus(new LinkedNodes("fra", "ams", "hel").run(6).seenBy(1));
        CompletableFuture<Boolean> counted = new CompletableFuture<>();
        census.countAll(pools.log, () -> counted.complete(true), () -> counted.complete(false));
        assertThat(counted.join()).isTrue();
        return census.response(Optional.empty()).getSites(0).getSurvives();
    }

    @Test
    void linkThatIsTooSlowForASetTimeoutDoesNotCount() {
        LinkedNodes nodes = new LinkedNodes("fra", "ams", "hel").delay(2, 3, 300);
        assertThat(verdicts(nodes)).contains("INFO without fra: ams and hel keep a quorum (300ms)");

        nodes.owner(2).timeout = ElectionTimeout.fixed(Duration.ofMillis(600));

        assertThat(verdicts(nodes))
                .contains(
                        "PROBLEM without fra: no quorum, because the link between n2 and n3 is too slow for the election timeout");
    }

    @Test
    void nodeWithoutASiteMayBeLostWithAnyOfThem() {
        assertThat(verdicts(new LinkedNodes("fra", "ams", "")))
                .contains("WARNING without fra: maybe no quorum, because n3 names no site");
    }

    @Test
    void survivorThatReachesAMajorityIsEnoughOnlyIfItLeadsAlready() {
        LinkedNodes nodes =
                new LinkedNodes("fra", "fra", "ams", "ams", "hel").cut(2, 5).cut(3, 5);

        assertThat(verdicts(nodes))
                .containsExactly(
                        "INFO without ams: fra and hel keep a quorum (1.0ms)",
                        "PROBLEM without fra: maybe no quorum, because n3 and n5 don't reach each other",
                        "INFO without hel: ams and fra keep a quorum (1.0ms)");
        assertThat(QuorumForecast.weakestPoint(nodes.seenBy(1)).orElseThrow()).hasSize(2);
    }

    @Test
    void countsThePoolsThatDependOnOneSite() throws IOException {
        try (TestNode node = TestNode.start()) {
            node.nodes.linkOwner.placement = new NodePlacement(SiteName.parse("fra"), false);
            checkIn(node, "spread", "fra", "ams");
            checkIn(node, "billing", "fra", "fra");
            checkIn(node, "cordoned", "fra", "ams");
            node.operations()
                    .cordon(CordonRequest.newBuilder()
                            .setPool("cordoned")
                            .setInstanceId("i1")
                            .build());
            checkIn(node, "paused", "ams", "fra");
            node.operations().pause(PauseRequest.newBuilder().setPool("paused").build());
            checkIn(node, "half-named", "fra", "");
            checkIn(node, "unnamed", "");

            ListSitesResponse response = listSites(node);

            assertThat(response.getSitesList())
                    .extracting(
                            Site::getName,
                            Site::getInstances,
                            Site::getPrimaries,
                            Site::getPoolsWithStandby,
                            site -> List.copyOf(site.getPoolNamesWithoutStandbyList()))
                    .containsExactly(
                            tuple("ams", 3, 1, 4, List.of("paused")),
                            tuple("fra", 6, 4, 2, List.of("billing", "cordoned")));
            assertThat(response.getUnlabeledInstances()).isEqualTo(2);
            assertThat(response.getSites(1).getVerdict().getText())
                    .endsWith(
                            "; 2 of 6 pools have a standby; billing and cordoned have none; 2 pools depend on instances that name no site");
        }
    }

    @Test
    void listsALimitedNumberOfSitesAndNoVerdictUnlessANodeNamesOne() throws IOException {
        try (TestNode node = TestNode.start()) {
            for (int site = SiteCensus.MAX_OTHER_SITES; site >= 0; site--) {
                checkIn(node, "p" + (1_000 - site), "s" + (1_000 + site));
            }

            ListSitesResponse response = listSites(node);

            assertThat(response.getTruncated()).isTrue();
            assertThat(response.getSitesList())
                    .hasSize(SiteCensus.MAX_OTHER_SITES)
                    .allMatch(site -> !site.hasVerdict() && site.getPrimaries() == 1);
        }
    }

    private static ListSitesResponse listSites(TestNode node) {
        return OverviewServiceGrpc.newBlockingStub(node.channel()).listSites(ListSitesRequest.getDefaultInstance());
    }

    /** The first instance becomes the primary. */
    private static void checkIn(TestNode node, String pool, String... sites) {
        for (int at = 0; at < sites.length; at++) {
            CheckInRequest.Builder request =
                    CheckInRequest.newBuilder().setPool(pool).setInstanceId("i" + at);
            node.leases().checkIn((sites[at].isEmpty() ? request : request.putLabels("site", sites[at])).build());
        }
    }
}
