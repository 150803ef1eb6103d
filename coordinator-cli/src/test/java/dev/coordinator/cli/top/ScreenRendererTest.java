package dev.coordinator.cli.top;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.cli.GoldenFiles;
import dev.coordinator.cli.Samples;
import dev.coordinator.cli.cluster.NodeView;
import dev.coordinator.cli.doctor.NodeViews;
import dev.coordinator.cli.top.ClusterSnapshot.ApplyRates;
import dev.coordinator.cli.top.ClusterSnapshot.DataSource;
import dev.coordinator.cli.top.ClusterSnapshot.PoolDetails;
import dev.coordinator.cli.top.ClusterSnapshot.PoolListing;
import dev.coordinator.cli.top.ScreenRenderer.ScreenSize;
import dev.coordinator.cli.top.ViewState.InputMode;
import dev.coordinator.cli.top.ViewState.SortOrder;
import dev.coordinator.command.connection.FailureReason;
import dev.coordinator.command.connection.FailureReason.ReasonKind;
import dev.coordinator.v1.NodeRole;
import dev.coordinator.v1.Pool;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ScreenRendererTest {

    private static final ViewState LIST = ViewState.first(SortOrder.TROUBLE);
    private static final ViewState OPEN = LIST.openPool("orders");

    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles();

    private final ScreenRenderer screenRenderer = new ScreenRenderer(ZoneOffset.UTC);

    @Test
    void poolsAreSortedByTroubleAtAnyWidth() {
        for (int columns : List.of(40, 60, 80, 120)) {
            golden.check("top", style(SampleCluster.reading(), LIST.select("c-alone"), 1_500, columns, 24));
        }
    }

    @Test
    void onALowTerminalPoolsComeBeforeNodes() {
        golden.check("top", style(SampleCluster.reading(), LIST, 1_500, 80, 10));
    }

    @Test
    void anOpenPoolShowsItsInstancesChangesAndSettings() {
        for (int columns : List.of(40, 80, 120)) {
            golden.check("top", style(openPool(), OPEN, 2_000, columns, 48));
        }
    }

    private static ClusterSnapshot openPool() {
        return SampleCluster.reading(
                SampleCluster.nodes(),
                SampleCluster.listing(DataSource.current("n1", SampleCluster.READ)),
                Optional.of(SampleCluster.detail(DataSource.current("n1", SampleCluster.READ))));
    }

    @Test
    void aPoolLongerThanTheScreenIsScrolled() {
        List<String> top = style(openPool(), OPEN, 0, 80, 20);
        List<String> end = style(openPool(), OPEN.scrolledTo(1000), 0, 80, 20);

        assertThat(top).anyMatch(line -> line.contains("app-1")).noneMatch(line -> line.startsWith("hold-down"));
        assertThat(top.get(19)).contains("12", "32");
        assertThat(end).anyMatch(line -> line.startsWith("hold-down"));
        assertThat(end.get(19)).contains("21", "32");
    }

    @Test
    void withoutAQuorumStaleStateIsMarkedAndCountdownsStop() {
        List<NodeView> nodes = List.of(
                NodeViews.unreachable("n2", "10.1.0.2:7400", new FailureReason(ReasonKind.OTHER, "no answer in time")),
                NodeViews.unreachable(
                        "n3", "10.1.0.3:7400", new FailureReason(ReasonKind.REFUSED, "connection refused")),
                NodeViews.responding(SampleCluster.status("n1", NodeRole.NODE_ROLE_CANDIDATE, 1200), "10.1.0.1:7400"));
        DataSource dataSource = DataSource.stale(
                "n1", SampleCluster.READ, "no quorum could be asked (n1: answers, but knows no leader)");

        List<String> later = style(
                SampleCluster.reading(nodes, SampleCluster.listing(dataSource), Optional.empty()),
                LIST,
                60_000,
                80,
                24);

        golden.check("top", later);
        assertThat(later).anyMatch(line -> line.matches(".*a-well .*app-1 +1m 50s .*"));
    }

    @Test
    void whenNoNodeRespondsTheEarlierStateIsMarked() {
        List<NodeView> nodes = List.of(NodeViews.unreachable(
                "", "10.1.0.1:7400", new FailureReason(ReasonKind.REFUSED, "connection refused")));
        DataSource dataSource = DataSource.current("n1", SampleCluster.READ).markStale("no node answers");

        golden.check(
                "top",
                style(
                        SampleCluster.reading(nodes, SampleCluster.listing(dataSource), Optional.empty()),
                        LIST,
                        23_000,
                        80,
                        24));
    }

    @Test
    void beforeTheFirstReadingNothingIsListed() {
        golden.check("top", style(ClusterSnapshot.none(SampleCluster.READ), LIST, 0, 80, 5));
    }

    @Test
    void countdownsContinueBetweenReadings() {
        assertThat(style(SampleCluster.reading(), LIST, 20_000, 80, 24))
                .anyMatch(line -> line.matches(".*a-well .*app-1 +1m 30s .*"));
        assertThat(style(SampleCluster.reading(), LIST, 45_000, 80, 24))
                .anyMatch(line -> line.matches(".*a-well .*app-1 +1m 5s .*"));
        assertThat(style(SampleCluster.reading(), LIST, 500_000, 80, 24))
                .anyMatch(line -> line.matches(".*a-well .*app-1 +0ms .*"));
    }

    @Test
    void theFilterMatchesPoolsAndPrimaries() {
        assertThat(names(LIST.filteredBy("VACANT"))).containsExactly("d-vacant");
        assertThat(names(LIST.filteredBy("app-1"))).hasSize(4).doesNotContain("d-vacant");
        golden.check(
                "top", style(SampleCluster.reading(), LIST.filteredBy("nothing").in(InputMode.TYPING), 0, 80, 24));
    }

    @Test
    void poolsAreSortedAsChosen() {
        assertThat(names(LIST)).containsExactly("d-vacant", "e-silent", "c-alone", "b-paused", "f-old", "a-well");
        assertThat(names(LIST.sortedBy(SortOrder.NAME, true)))
                .startsWith("f-old")
                .endsWith("a-well");
        assertThat(names(LIST.sortedBy(SortOrder.LEASE, false)))
                .startsWith("e-silent")
                .endsWith("f-old");
        assertThat(names(LIST.sortedBy(SortOrder.CHANGE, false)))
                .startsWith("a-well")
                .endsWith("f-old");
    }

    @Test
    void theSelectedPoolIsAlwaysOnTheScreen() {
        List<Pool> pools = IntStream.range(0, 10_000)
                .mapToObj(number -> SampleCluster.pool("pool-%05d".formatted(number)))
                .toList();
        ClusterSnapshot clusterSnapshot = SampleCluster.reading(
                SampleCluster.nodes(),
                new PoolListing(pools, true, DataSource.current("n1", SampleCluster.READ)),
                Optional.empty());

        List<String> lines = style(clusterSnapshot, LIST.select("pool-07777"), 0, 80, 24);

        assertThat(lines).hasSize(24).anyMatch(line -> line.startsWith("> pool-07777"));
    }

    @Test
    void theScreenIsNeverLargerThanTheTerminal() {
        ClusterSnapshot clusterSnapshot = SampleCluster.reading(
                SampleCluster.nodes(),
                SampleCluster.listing(DataSource.current("n1", SampleCluster.READ)),
                Optional.of(SampleCluster.detail(DataSource.current("n1", SampleCluster.READ))));
        for (ViewState viewState : List.of(
                LIST,
                OPEN,
                LIST.in(InputMode.HELP),
                LIST.filteredBy("x".repeat(90)).in(InputMode.TYPING))) {
            for (int columns = 40; columns <= 200; columns += 7) {
                for (int rows = 1; rows <= 50; rows += 3) {
                    List<String> lines = style(clusterSnapshot, viewState, 1_500, columns, rows);
                    int widest = columns;
                    assertThat(lines).hasSize(rows).allMatch(line -> line.length() <= widest);
                }
            }
        }
    }

    @Test
    void coloursAreUsedOnlyWhenTheTerminalHasThem() {
        ScreenSize coloured = new ScreenSize(80, 24, true);

        assertThat(screenRenderer
                        .render(SampleCluster.reading(), LIST, SampleCluster.after(0), coloured)
                        .lines())
                .anyMatch(line -> line.contains("d-vacant") && line.contains("\u001b[31m"))
                .anyMatch(line -> line.contains("n3") && line.contains("\u001b[31m"));
        assertThat(style(SampleCluster.reading(), LIST, 0, 80, 24)).noneMatch(line -> line.contains("\u001b"));
    }

    @Test
    void controlCharactersOfInstancesAreReplaced() {
        Pool hostile = SampleCluster.pool("orders").toBuilder()
                .setPrimary(
                        SampleCluster.pool("orders").getPrimary().toBuilder().setAddress("a\u001b[2Jb"))
                .build();
        PoolDetails poolDetails = new PoolDetails(
                "orders",
                Optional.of(hostile),
                List.of(),
                false,
                List.of(Samples.GRANT),
                DataSource.current("n1", SampleCluster.READ));

        assertThat(style(
                        SampleCluster.reading(
                                SampleCluster.nodes(),
                                SampleCluster.listing(poolDetails.dataSource()),
                                Optional.of(poolDetails)),
                        OPEN,
                        0,
                        80,
                        40))
                .anyMatch(line -> line.endsWith("a?[2Jb"));
    }

    @Test
    void ratesAreThoseOfOneNodeByItsOwnClock() {
        NodeView before = node(100, 500, 10_000);
        assertThat(ApplyRates.between(List.of(before), List.of(node(150, 1500, 12_000))))
                .contains(new ApplyRates("n1", Optional.of(500.0), 25.0));
        assertThat(ApplyRates.between(List.of(before), List.of(node(90, 0, 1_000))))
                .isEmpty();
        assertThat(ApplyRates.between(List.of(node(100, 0, 10_000)), List.of(node(110, 0, 12_000))))
                .contains(new ApplyRates("n1", Optional.empty(), 5.0));
        assertThat(ApplyRates.between(List.of(), List.of(before))).isEmpty();
    }

    private static NodeView node(long applied, long checkIns, long uptime) {
        return NodeViews.responding(
                SampleCluster.status("n1", NodeRole.NODE_ROLE_LEADER, applied).toBuilder()
                        .setCheckInsApplied(checkIns)
                        .setUptimeMs(uptime)
                        .build(),
                "10.1.0.1:7400");
    }

    private List<String> names(ViewState viewState) {
        return screenRenderer
                .render(SampleCluster.reading(), viewState, SampleCluster.after(0), new ScreenSize(80, 24, false))
                .poolNames();
    }

    private List<String> style(
            ClusterSnapshot clusterSnapshot, ViewState viewState, long later, int columns, int rows) {
        return screenRenderer
                .render(clusterSnapshot, viewState, SampleCluster.after(later), new ScreenSize(columns, rows, false))
                .lines();
    }
}
