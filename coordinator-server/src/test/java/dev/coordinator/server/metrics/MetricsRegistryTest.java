package dev.coordinator.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Change.Trigger;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.IncarnationId;
import dev.coordinator.lease.InstanceAttributes;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.Requester;
import dev.coordinator.lease.Role;
import dev.coordinator.lease.StateStatistics;
import dev.coordinator.server.metrics.MetricsRegistry.LogPosition;
import dev.coordinator.server.metrics.MetricsRegistry.NodeStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Metrics page of a node, in the formats that Prometheus requests. */
final class MetricsRegistryTest {

    private static final long MILLI = 1_000_000;

    private static final NodeStatus STATUS = new NodeStatus(
            10,
            100,
            0.25,
            Map.of("n2", true, "n3", false),
            Map.of("api", 1_800_000_000L),
            Map.of("api", 1_800_000_000L),
            Map.of("api", true),
            4,
            5,
            6,
            Map.of("grpc", 7, "http", 8),
            9);

    private final MetricsRegistry metricsRegistry = new MetricsRegistry("1.2.3");

    @Test
    void everyOutcomeOfACheckInIsExportedFromTheStart() {
        assertThat(page())
                .contains("coordinator_check_ins_total{outcome=\"primary\"} 0.0")
                .contains("coordinator_check_ins_total{outcome=\"superseded\"} 0.0")
                .contains("coordinator_check_ins_total{outcome=\"outcome_unknown\"} 0.0");
    }

    /** {@code Accept} headers of Prometheus 3, with native histograms and without. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited;q=0.6,"
                        + "application/openmetrics-text;version=1.0.0;escaping=allow-utf-8;q=0.5,"
                        + "application/openmetrics-text;version=0.0.1;q=0.4,text/plain;version=1.0.0;escaping=allow-utf-8;q=0.3,"
                        + "text/plain;version=0.0.4;q=0.2,*/*;q=0.1",
                "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited",
                "application/openmetrics-text;version=1.0.0;q=0.5,text/plain;version=0.0.4;q=0.3,*/*;q=0.2",
                "text/html",
                ""
            })
    void everyClientReceivesText(String accept) {
        MetricsRegistry.MetricsPage page = metricsRegistry.render(accept);

        assertThat(page.type())
                .startsWith(accept.contains("openmetrics") ? "application/openmetrics-text" : "text/plain");
        assertThat(page.text()).contains("coordinator_check_ins_total{outcome=\"primary\"} 0.0");
    }

    @Test
    void checkInsAreCountedAndTimedByOutcome() {
        metricsRegistry.checkIns().recordAnswered(Role.PRIMARY, 3 * MILLI);
        metricsRegistry.checkIns().recordAnswered(Role.STANDBY, 30 * MILLI);
        metricsRegistry.checkIns().recordUnanswered(CheckInMetrics.Unanswered.NO_LEADER);

        assertThat(page())
                .contains("coordinator_check_ins_total{outcome=\"primary\"} 1.0")
                .contains("coordinator_check_ins_total{outcome=\"standby\"} 1.0")
                .contains("coordinator_check_ins_total{outcome=\"no_leader\"} 1.0")
                .contains("coordinator_check_in_duration_seconds_bucket{le=\"0.002\"} 0")
                .contains("coordinator_check_in_duration_seconds_bucket{le=\"0.005\"} 1")
                .contains("coordinator_check_in_duration_seconds_bucket{le=\"0.05\"} 2")
                .contains("coordinator_check_in_duration_seconds_count 2");
    }

    @Test
    void stagesOfABatchAreMeasuredAndEmptyBatchesHaveNoWaitingTime() {
        metricsRegistry.batches().recordClosed(3, 4 * MILLI);
        metricsRegistry.batches().recordClosed(0, 0);
        metricsRegistry.batches().recordCommitted(10 * MILLI);
        metricsRegistry.batches().recordApplied(MILLI / 10);

        assertThat(page())
                .contains("coordinator_group_commands_count 2")
                .contains("coordinator_group_commands_sum 3.0")
                .contains("coordinator_group_stage_seconds_count{stage=\"queue\"} 1")
                .contains("coordinator_group_stage_seconds_sum{stage=\"commit\"} 0.01")
                .contains("coordinator_group_stage_seconds_bucket{stage=\"apply\",le=\"5.0E-4\"} 1");
    }

    @Test
    void failoversAreCountedByCauseWithTheTimeWithoutAPrimary() {
        metricsRegistry
                .leases()
                .recordChanges(List.of(
                        change(ChangeKind.VACATED, ChangeCause.EXPIRED, 0),
                        change(ChangeKind.GRANTED, ChangeCause.EXPIRED, 400)));
        metricsRegistry.leases().recordChanges(List.of(change(ChangeKind.GRANTED, ChangeCause.FIRST, 90_000)));

        assertThat(page())
                .contains("coordinator_pool_changes_total{cause=\"expired\",kind=\"granted\"} 1.0")
                .contains("coordinator_pool_changes_total{cause=\"expired\",kind=\"vacated\"} 1.0")
                .contains("coordinator_pool_changes_total{cause=\"first\",kind=\"granted\"} 1.0")
                .contains("coordinator_time_without_primary_seconds_count 1")
                .contains("coordinator_time_without_primary_seconds_sum 0.4");
    }

    @Test
    void stateAndLogPositionAreReadAtScrapeTime() {
        metricsRegistry.registerGauges(() -> new LogPosition(true, true, 7, 30, 29, 28), () -> STATUS);
        metricsRegistry.state().update(new StateStatistics(0, (_, _) -> {}), new ClusterTime(12_500));

        assertThat(page())
                .contains("coordinator_pools{state=\"held\"} 0.0")
                .contains("coordinator_instances{state=\"lost\"} 0.0")
                .contains("coordinator_pools_without_successor 0.0")
                .contains("coordinator_raft_leading 1.0")
                .contains("coordinator_raft_term 7.0")
                .contains("coordinator_raft_applied_index 28.0")
                .contains("coordinator_cluster_time_seconds 12.5")
                .contains("coordinator_raft_voter_heard{node=\"n2\"} 1.0")
                .contains("coordinator_raft_voter_heard{node=\"n3\"} 0.0")
                .contains("coordinator_certificate_end_timestamp_seconds{listener=\"api\"} 1.8E9")
                .contains("coordinator_certificate_failing{listener=\"api\"} 1.0")
                .contains("coordinator_log_write_longest_seconds 0.25")
                .contains("coordinator_disk_free_bytes 10.0", "coordinator_disk_bytes 100.0")
                .contains("coordinator_sessions 4.0", "coordinator_watches 5.0", "coordinator_waiting_check_ins 6.0");
    }

    @Test
    void snapshotMetricsAppearWithTheFirstSnapshot() {
        metricsRegistry.storage().recordFailedSnapshot();
        assertThat(page())
                .contains("coordinator_snapshots_total{result=\"failed\"} 1.0")
                .contains("coordinator_snapshots_total{result=\"taken\"} 0.0")
                .doesNotContain("coordinator_snapshot_bytes", "coordinator_snapshot_index ");

        metricsRegistry.storage().recordSnapshot(40 * MILLI);
        metricsRegistry.storage().setLatestSnapshot(900, 4096, 1_700_000_000_500L);
        assertThat(page())
                .contains("coordinator_snapshots_total{result=\"taken\"} 1.0")
                .contains("coordinator_snapshot_duration_seconds_sum 0.04")
                .contains("coordinator_snapshot_bytes 4096.0")
                .contains("coordinator_snapshot_index 900.0")
                .contains("coordinator_snapshot_timestamp_seconds 1.7000000005E9");
    }

    @Test
    void renewalsAreMeasuredByTheRemainingPartOfTheLease() {
        metricsRegistry.leases().recordRenewal(90_000, 120_000);
        metricsRegistry.leases().recordRenewal(6_000, 120_000);

        assertThat(page())
                .contains("coordinator_renewal_remaining_ratio_bucket{le=\"0.05\"} 1")
                .contains("coordinator_renewal_remaining_ratio_bucket{le=\"0.7\"} 1")
                .contains("coordinator_renewal_remaining_ratio_bucket{le=\"0.8\"} 2");
    }

    @Test
    void poolsHaveTheirOwnSeriesUpToTheConfiguredNumber() {
        assertThat(page()).doesNotContain("coordinator_pool_epoch").contains("coordinator_pools_left_out 0.0");

        metricsRegistry.state().update(countedUpTo(2), ClusterTime.ZERO);
        assertThat(page())
                .contains("coordinator_pool_has_primary{pool=\"a\"} 1.0")
                .contains("coordinator_pool_epoch{pool=\"b\"} 2.0")
                .contains("coordinator_pool_candidates{pool=\"a\"} 0.0")
                .contains("coordinator_pool_paused{pool=\"a\"} 0.0")
                .contains("coordinator_pools_left_out 1.0")
                .doesNotContain("pool=\"c\"");

        metricsRegistry.state().update(countedUpTo(0), ClusterTime.ZERO);
        assertThat(page()).doesNotContain("coordinator_pool_epoch").contains("coordinator_pools_left_out 0.0");
    }

    /** Three pools with a primary each, with series of their own up to this number. */
    private static StateStatistics countedUpTo(int max) {
        LeaseStateMachine machine = new LeaseStateMachine();
        for (String pool : List.of("a", "b", "c")) {
            machine.apply(new EntryTimestamp(ClusterTime.ZERO, 0), List.of(checkIn(pool)), change -> {});
        }
        StateStatistics stateStatistics = new StateStatistics(max, (_, _) -> {});
        machine.addStatistics(Optional.empty(), 10, stateStatistics);
        return stateStatistics;
    }

    private static Command checkIn(String pool) {
        return new Command.CheckIn(
                new PoolName(pool),
                new InstanceId("i"),
                new IncarnationId(1),
                List.of(),
                0,
                1,
                InstanceAttributes.DEFAULT,
                ReportedEpoch.UNSPECIFIED,
                false,
                true);
    }

    @Test
    void formatFollowsTheAcceptHeader() {
        MetricsRegistry.MetricsPage plain = metricsRegistry.render("text/plain");
        MetricsRegistry.MetricsPage open = metricsRegistry.render("application/openmetrics-text; version=1.0.0");

        assertThat(plain.type()).startsWith("text/plain; version=0.0.4");
        assertThat(plain.text()).contains("coordinator_build_info{version=\"1.2.3\"} 1", "jvm_threads_current");
        assertThat(open.type()).startsWith("application/openmetrics-text");
        assertThat(open.text()).endsWith("# EOF\n");
    }

    private String page() {
        return metricsRegistry.render("").text();
    }

    private static Change change(ChangeKind kind, ChangeCause cause, long vacantForMillis) {
        return new Change(
                new PoolName("p"),
                kind,
                new Trigger(cause, Requester.NONE, 0),
                Optional.empty(),
                Optional.of(new InstanceId("a")),
                1,
                0,
                vacantForMillis,
                0,
                0,
                List.of(),
                Optional.empty());
    }
}
