package dev.coordinator.server.api.query;

import static dev.coordinator.server.api.TestNode.statusOf;
import static dev.coordinator.server.api.TestNode.violations;
import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.rpc.BadRequest;
import com.google.rpc.Code;
import dev.coordinator.server.api.AccessControlledNode;
import dev.coordinator.server.api.TestNode;
import dev.coordinator.server.api.cluster.ActivityLog;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.membership.NodeInfo;
import dev.coordinator.server.membership.NodeInfos;
import dev.coordinator.v1.ActivityPeriod;
import dev.coordinator.v1.Change;
import dev.coordinator.v1.ChangeCause;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CordonRequest;
import dev.coordinator.v1.DrainStep;
import dev.coordinator.v1.DrainStepKind;
import dev.coordinator.v1.Finding;
import dev.coordinator.v1.GetActivityRequest;
import dev.coordinator.v1.GetActivityResponse;
import dev.coordinator.v1.GetHistoryRequest;
import dev.coordinator.v1.GetPoolRequest;
import dev.coordinator.v1.GetTimelineRequest;
import dev.coordinator.v1.Host;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.ListHostsRequest;
import dev.coordinator.v1.ListHostsResponse;
import dev.coordinator.v1.NodeReport;
import dev.coordinator.v1.OverviewServiceGrpc;
import dev.coordinator.v1.OverviewServiceGrpc.OverviewServiceBlockingStub;
import dev.coordinator.v1.PauseRequest;
import dev.coordinator.v1.PoolCondition;
import dev.coordinator.v1.PoolOrder;
import dev.coordinator.v1.PoolSettings;
import dev.coordinator.v1.PreviewDrainRequest;
import dev.coordinator.v1.PreviewOperationRequest;
import dev.coordinator.v1.PreviewOperationResponse;
import dev.coordinator.v1.PreviewedOperation;
import dev.coordinator.v1.SearchPoolsRequest;
import dev.coordinator.v1.SearchPoolsResponse;
import dev.coordinator.v1.StatusRequest;
import dev.coordinator.v1.SwitchOverRequest;
import dev.coordinator.v1.Term;
import dev.coordinator.v1.UpdatePoolSettingsRequest;
import dev.coordinator.v1.WatchRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Searches, timelines, previews, hosts and activity. */
final class OverviewTest {

    private TestNode node;
    private OverviewServiceBlockingStub overview;

    @BeforeEach
    void start() throws IOException {
        node = TestNode.start();
        overview = OverviewServiceGrpc.newBlockingStub(node.channel());
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void searchCountsFiltersAndPutsTheMostUrgentFirst() {
        checkIn("healthy", "a", "h1");
        checkIn("healthy", "b", "h2");
        checkIn("lonely", "Solo", "h1");
        node.leases().checkIn(request("vacant", "a", "h3").setElectable(false).build());

        SearchPoolsResponse all = overview.searchPools(search().build());

        assertThat(names(all)).containsExactly("vacant", "lonely", "healthy");
        assertThat(all.getCountsList().stream()
                        .filter(count -> count.getPools() > 0)
                        .map(count -> count.getCondition().name().substring("POOL_CONDITION_".length()) + " "
                                + count.getPools()))
                .contains("UNSPECIFIED 3", "HEALTHY 1", "ATTENTION 2", "NO_PRIMARY 1", "NO_SUCCESSOR 1");
        assertThat(names(search().setQuery("sOLo"))).containsExactly("lonely");
        assertThat(names(search().setLabel("host=h2"))).containsExactly("healthy");
        assertThat(names(search().setLabel("rack"))).isEmpty();
        assertThat(names(search().setCondition(PoolCondition.POOL_CONDITION_NO_PRIMARY)))
                .containsExactly("vacant");
    }

    @Test
    void pagesContainEveryPoolOnceInBothDirections() {
        List<String> created =
                IntStream.range(1000, 1520).mapToObj(number -> "p" + number).toList();
        created.forEach(pool -> checkIn(pool, "a", "h1"));

        assertThat(allPages(search())).isEqualTo(created);
        assertThat(allPages(search().setOrder(PoolOrder.POOL_ORDER_NAME).setReversed(true)))
                .isEqualTo(created.stream().sorted(Comparator.reverseOrder()).toList());
    }

    @Test
    void numbersInNamesSortByValueAndALabelListsItsInstances() {
        for (String pool : List.of("s-10", "s-2b", "s-2", "s-100", "s-a", "s-19")) {
            checkIn(pool, "a", "h1");
            checkIn(pool, "b", "h2");
        }

        SearchPoolsResponse found =
                overview.searchPools(search().setLabel("host=h2").build());

        assertThat(names(found)).containsExactly("s-2", "s-2b", "s-10", "s-19", "s-100", "s-a");
        assertThat(found.getPools(0).getInstancesList())
                .extracting(Instance::getInstanceId)
                .containsExactly("b");
    }

    @Test
    void onlyAnUnplannedEndOfATermIsAnOutage() {
        node.log.finalizeUpgrade();
        node.log.pass(1_000);
        checkIn("orders", "a", "h1");
        node.log.pass(125_000);
        checkIn("orders", "b", "h2");
        checkIn("orders", "c", "h3");
        node.leases().checkIn(request("orders", "b", "h2").setRelease(true).build());
        node.log.pass(100);
        checkIn("orders", "c", "h3");
        node.log.pass(1_000);

        List<Term> terms = overview.getTimeline(
                        GetTimelineRequest.newBuilder().setPool("orders").build())
                .getTermsList();

        assertThat(terms.get(1).getStartMs() - terms.get(0).getOutageFromMs()).isEqualTo(125_000);
        assertThat(terms.get(1).getEndMs()).isPositive();
        assertThat(terms.get(1).getOutageFromMs()).isZero();
    }

    @Test
    void previewOfASwitchoverWarnsOfASilentPrimary() {
        checkIn("orders", "a", "h1");
        node.log.pass(90_000);
        checkIn("orders", "b", "h2");

        assertThat(preview(PreviewedOperation.PREVIEWED_OPERATION_SWITCH_OVER, "")
                        .getTextList())
                .anyMatch(sentence -> sentence.startsWith("Warning: a has not checked in for 1m 30s."));
    }

    @Test
    void invalidRequestsNameTheirFields() {
        assertThat(violations(statusOf(() -> overview.searchPools(search().setPageSize(101)
                        .setPageToken("YQ")
                        .setQuery("x".repeat(254))
                        .setOrderValue(9)
                        .build()))))
                .extracting(BadRequest.FieldViolation::getField)
                .containsExactlyInAnyOrder("page_size", "page_token", "query", "order");
        assertThat(violations(statusOf(() -> drain("host", false))))
                .extracting(BadRequest.FieldViolation::getField)
                .containsExactly("label");
        assertThat(violations(statusOf(() -> preview(PreviewedOperation.PREVIEWED_OPERATION_CORDON, ""))))
                .extracting(BadRequest.FieldViolation::getField)
                .containsExactly("instance_id");
    }

    @Test
    void silentPrimaryIsOverdueAlsoAfterItsTtlWasLowered() {
        checkIn("orders", "a", "h1");
        node.pools()
                .updatePoolSettings(UpdatePoolSettingsRequest.newBuilder()
                        .setPool("orders")
                        .setSettings(
                                PoolSettings.newBuilder().setLeaseTtlMs(30_000).setCheckInIntervalMs(5_000))
                        .build());
        node.log.pass(60_000);
        checkIn("orders", "b", "h2");

        assertThat(node.pools()
                        .getPool(GetPoolRequest.newBuilder().setPool("orders").build())
                        .getPool()
                        .getFindingsList())
                .extracting(Finding::getTitle)
                .containsExactly("renewal overdue");
    }

    @Test
    void timelineHasATermForEachGrant() {
        checkIn("orders", "a", "h1");
        node.log.pass(123_000);
        node.log.pass(2_000);
        checkIn("orders", "b", "h2");

        List<Term> terms = overview.getTimeline(
                        GetTimelineRequest.newBuilder().setPool("orders").build())
                .getTermsList();

        assertThat(terms).extracting(Term::getInstanceId).containsExactly("a", "b");
        Term first = terms.get(0);
        assertThat(first.getEndCause()).isEqualTo(ChangeCause.CHANGE_CAUSE_EXPIRED);
        assertThat(first.getEndMs()).isBetween(first.getStartMs(), terms.get(1).getStartMs());
        assertThat(terms.get(1).getEndMs()).isZero();
    }

    @Test
    void previewUsesTheRulesAndChangesNothing() {
        checkIn("orders", "a", "h1");
        PreviewOperationResponse alone = preview(PreviewedOperation.PREVIEWED_OPERATION_SWITCH_OVER, "");
        checkIn("orders", "b", "h2");
        GetHistoryRequest history =
                GetHistoryRequest.newBuilder().setPool("orders").build();
        List<Change> before = node.pools().getHistory(history).getChangesList();

        assertThat(alone.getRejected()).isTrue();
        assertThat(alone.getText(0)).contains("no other instance is live, electable and not cordoned");
        assertThat(preview(PreviewedOperation.PREVIEWED_OPERATION_SWITCH_OVER, "")
                        .getText(0))
                .isEqualTo("a would be asked to stop; then b would take over.");
        assertThat(preview(PreviewedOperation.PREVIEWED_OPERATION_FAIL_OVER, "").getText(1))
                .startsWith("b would take over when it has stopped");
        assertThat(preview(PreviewedOperation.PREVIEWED_OPERATION_CORDON, "a").getTextList())
                .contains("Then b would take over.");
        assertThat(preview(PreviewedOperation.PREVIEWED_OPERATION_CORDON, "b").getTextList())
                .contains("a would stay primary.", "No other instance could take over then.");
        assertThat(node.pools().getHistory(history).getChangesList()).isEqualTo(before);
    }

    @Test
    void drainSwitchesOverFirstAndKeepsCandidatesAndOtherCordons() {
        for (String pool : List.of("moves", "paused", "running")) {
            checkIn(pool, "a", "h1");
            checkIn(pool, "b", "h2");
        }
        checkIn("alone", "a", "h1");
        for (String pool : List.of("done", "foreign", "standby")) {
            checkIn(pool, "b", "h2");
            checkIn(pool, "a", "h1");
        }
        node.operations().pause(PauseRequest.newBuilder().setPool("paused").build());
        node.operations()
                .switchOver(SwitchOverRequest.newBuilder().setPool("running").build());
        cordon("done", "drain host=h1: new kernel");
        cordon("foreign", "drain host=h10");

        assertThat(drain("host=h1", false))
                .containsExactly(
                        "alone SKIP []",
                        "moves SWITCH_OVER [b]",
                        "paused SKIP []",
                        "running WAIT []",
                        "standby CORDON [a]");
        assertThat(drain("host=h1", true)).containsExactly("done UNCORDON [a]");
        ListHostsResponse hosts = overview.listHosts(ListHostsRequest.getDefaultInstance());
        assertThat(hosts.getLabelsList()).containsExactly("host");
        assertThat(hosts.getHostsList())
                .extracting(Host::getName, Host::getInstances, Host::getPrimaries, Host::getCordoned, Host::getDrained)
                .containsExactly(tuple("h1", 7, 4, 2, 1), tuple("h2", 6, 3, 0, 0));
    }

    @Test
    void drainMovesNoPrimaryToADrainedHostAndNamesACordonThatExpires() {
        checkIn("replaced", "b", "h1");
        checkIn("replaced", "a", "h2");
        cordon("replaced", "drain host=h2");
        checkIn("replaced", "newcomer", "h2");
        checkIn("expiring", "b", "h3");
        checkIn("expiring", "a", "h1");
        node.operations()
                .cordon(CordonRequest.newBuilder()
                        .setPool("expiring")
                        .setInstanceId("a")
                        .setForMs(3_600_000)
                        .build());

        assertThat(drain("host=h1", false)).containsExactly("expiring SKIP []", "replaced SKIP []");
    }

    @Test
    void drainAvoidsAHostThatIsDrainedInAnotherPool() {
        checkIn("new", "b", "h1");
        checkIn("new", "newcomer", "h2");
        checkIn("old", "b", "h3");
        checkIn("old", "a", "h2");
        cordon("old", "drain host=h2");
        PreviewDrainRequest all =
                PreviewDrainRequest.newBuilder().setLabel("host=h1").build();
        String drained = overview.previewDrain(all).getDrainedLabels();

        assertThat(drained).isEqualTo("host=h2");
        assertThat(drain("host=h1", false)).containsExactly("new SKIP []");
        assertThat(overview.previewDrain(all.toBuilder()
                                .setPool("new")
                                .setDrainedLabels(drained)
                                .build())
                        .getSteps(0)
                        .getKind())
                .isEqualTo(DrainStepKind.DRAIN_STEP_KIND_SKIP);
    }

    @Test
    void drainDecidesAsCoordctlDoes() {
        node.leases().checkIn(request("vacant", "a", "h1").setElectable(false).build());
        node.operations().pause(PauseRequest.newBuilder().setPool("vacant").build());
        for (String pool : List.of("stopping", "unlabeled", "vacant")) {
            checkIn(pool, "a", "h1");
            checkIn(pool, "b", "h2");
        }
        cordon("stopping", "drain host=h1");
        node.leases()
                .checkIn(TestNode.checkIn("unlabeled", "c", 0, 0).setPriority(9).build());
        node.leases().checkIn(request("sick", "a", "h1").setElectable(false).build());
        node.leases().checkIn(request("sick", "b", "h2").setElectable(false).build());

        assertThat(drain("host=h1", false))
                .containsExactly("sick CORDON [a]", "stopping WAIT []", "unlabeled SWITCH_OVER [b]", "vacant SKIP []");
    }

    @Test
    void moveIntoASiteHasAStepForEachPrimaryElsewhere() {
        for (String member : List.of("alone a fra", "away a fra", "away b ams", "there b ams", "there a fra")) {
            List<String> words = List.of(member.split(" ", -1));
            node.leases()
                    .checkIn(request(words.get(0), words.get(1), "h1")
                            .putLabels("site", words.get(2))
                            .build());
        }
        PreviewDrainRequest all =
                PreviewDrainRequest.newBuilder().setToSite("ams").build();

        assertThat(steps(all)).containsExactly("alone SKIP []", "away SWITCH_OVER [b]");
        assertThat(steps(all.toBuilder().setPageToken("away").build())).containsExactly("away SWITCH_OVER [b]");
        assertThat(steps(all.toBuilder().setPool("alone").build())).containsExactly("alone SKIP []");
        assertThat(violations(statusOf(() -> steps(all.toBuilder()
                        .setToSite("ams/1")
                        .setLabel("host=h1")
                        .setUndo(true)
                        .build()))))
                .hasSize(3);
    }

    @Test
    void activityHasChangesSamplesAndACursorForLaterChanges() {
        checkIn("orders", "a", "h1");
        node.server.report();
        node.log.pass(125_000);
        checkIn("orders", "b", "h2");
        node.server.report();

        GetActivityResponse activity = overview.getActivity(GetActivityRequest.getDefaultInstance());
        checkIn("later", "a", "h1");

        assertThat(activity.getChanges(0).getText()).startsWith("b is primary");
        assertThat(activity.getPeriodsList())
                .extracting(ActivityPeriod::getCheckIns, ActivityPeriod::getCommitUs)
                .containsExactly(tuple(1, 1_500));
        assertThat(node.pools()
                        .withDeadlineAfter(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                        .watch(WatchRequest.newBuilder()
                                .setCursor(activity.getCursor())
                                .build())
                        .next()
                        .getChange()
                        .getPool())
                .isEqualTo("later");
    }

    @Test
    void periodsAreLimitedAndKeepTheirSums() {
        ActivityLog log = new ActivityLog();
        for (int second = 1; second <= 2_000; second++) {
            log.sample(ActivityPeriod.newBuilder()
                    .setEndMs(second * 1_000L)
                    .setLengthMs(1_000)
                    .setCheckIns(7));
        }

        assertThat(log.periods())
                .hasSizeBetween(100, ActivityLog.MAX_PERIODS)
                .allSatisfy(period -> assertThat(period.getCheckIns()).isEqualTo(period.getLengthMs() / 1_000 * 7));
    }

    @Test
    void reportsOfOtherNodesAreIncludedIfTheyCanBeRead() throws IOException {
        NodeReport other =
                NodeReport.newBuilder().setNodeId("n2").setVersion("9").build();

        assertThat(reportsWith(Base64.getEncoder().encodeToString(other.toByteArray())))
                .containsExactly("n1 1.2.3", "n2 9");
        assertThat(reportsWith("")).containsExactly("n1 1.2.3");
        assertThat(reportsWith("?")).containsExactly("n1 1.2.3");
    }

    private static List<String> reportsWith(String report) throws IOException {
        try (TestNode fresh = TestNode.start()) {
            fresh.nodes.listening = Optional.of(
                    NodeInfos.withReport(new NodeInfo(new NodeId("n2"), StorageId.FIRST, 1, false), report));
            fresh.cluster().status(StatusRequest.getDefaultInstance()); // Asks the other nodes.
            fresh.server.report();
            return OverviewServiceGrpc.newBlockingStub(fresh.channel())
                    .getActivity(GetActivityRequest.getDefaultInstance())
                    .getReportsList()
                    .stream()
                    .map(each -> each.getNodeId() + " " + each.getVersion())
                    .toList();
        }
    }

    @Test
    void readerSeesNothingOfOtherPools(@TempDir Path folder) throws IOException {
        try (AccessControlledNode guarded =
                new AccessControlledNode(folder, AccessControlledNode.with("a", "b", "reader", "ops", "admin"))) {
            var leases = LeaseServiceGrpc.newBlockingStub(guarded.showing("a"));
            leases.checkIn(request("orders", "a", "h1").build());
            leases.checkIn(request("bills", "a", "h2").putLabels("secret", "x").build());
            overview = OverviewServiceGrpc.newBlockingStub(guarded.showing("reader"));

            SearchPoolsResponse found = overview.searchPools(search().build());
            ListHostsResponse hosts = overview.listHosts(ListHostsRequest.getDefaultInstance());

            assertThat(names(found)).containsExactly("orders");
            assertThat(found.getCounts(0).getPools()).isEqualTo(1);
            assertThat(hosts.getHostsList()).extracting(Host::getName).containsExactly("h1");
            assertThat(hosts.getLabelsList()).containsExactly("host");
            assertThat(drain("host=h2", false)).isEmpty();
            assertThat(overview.getActivity(GetActivityRequest.getDefaultInstance())
                            .getChangesList())
                    .extracting(Change::getPool)
                    .containsOnly("orders");
            assertThat(List.of(
                            statusOf(() -> overview.getTimeline(GetTimelineRequest.newBuilder()
                                    .setPool("bills")
                                    .build())),
                            statusOf(() -> overview.previewOperation(PreviewOperationRequest.newBuilder()
                                    .setPool("bills")
                                    .build())),
                            statusOf(() -> overview.previewDrain(PreviewDrainRequest.newBuilder()
                                    .setPool("bills")
                                    .build()))))
                    .allMatch(status -> status.getCode() == Code.PERMISSION_DENIED_VALUE);
        }
    }

    private static CheckInRequest.Builder request(String pool, String instance, String host) {
        return TestNode.checkIn(pool, instance, 0, 0).putLabels("host", host);
    }

    private void checkIn(String pool, String instance, String host) {
        node.leases().checkIn(request(pool, instance, host).build());
    }

    private void cordon(String pool, String comment) {
        node.operations()
                .cordon(CordonRequest.newBuilder()
                        .setPool(pool)
                        .setInstanceId("a")
                        .setComment(comment)
                        .build());
    }

    private static SearchPoolsRequest.Builder search() {
        return SearchPoolsRequest.newBuilder();
    }

    private List<String> names(SearchPoolsRequest.Builder request) {
        return names(overview.searchPools(request.build()));
    }

    private static List<String> names(SearchPoolsResponse response) {
        return response.getPoolsList().stream()
                .map(found -> found.getPool().getName())
                .toList();
    }

    private List<String> allPages(SearchPoolsRequest.Builder request) {
        List<String> all = new ArrayList<>();
        for (int page = 0; page < 10 && (page == 0 || !request.getPageToken().isEmpty()); page++) {
            SearchPoolsResponse response =
                    overview.searchPools(request.setPageSize(100).build());
            all.addAll(names(response));
            request.setPageToken(response.getNextPageToken());
        }
        return all;
    }

    private PreviewOperationResponse preview(PreviewedOperation operation, String instance) {
        return overview.previewOperation(PreviewOperationRequest.newBuilder()
                .setPool("orders")
                .setOperation(operation)
                .setInstanceId(instance)
                .build());
    }

    private List<String> drain(String label, boolean undo) {
        return steps(
                PreviewDrainRequest.newBuilder().setLabel(label).setUndo(undo).build());
    }

    private List<String> steps(PreviewDrainRequest request) {
        List<DrainStep> steps = overview.previewDrain(request).getStepsList();
        return steps.stream()
                .map(step -> step.getPool() + " " + step.getKind().name().substring("DRAIN_STEP_KIND_".length()) + " "
                        + List.copyOf(step.getInstanceIdsList()))
                .toList();
    }
}
