package dev.coordinator.cli.top;

import dev.coordinator.cli.Samples;
import dev.coordinator.cli.cluster.NodeView;
import dev.coordinator.cli.cluster.QuorumStatus;
import dev.coordinator.cli.doctor.NodeViews;
import dev.coordinator.cli.top.ClusterSnapshot.ApplyRates;
import dev.coordinator.cli.top.ClusterSnapshot.DataSource;
import dev.coordinator.cli.top.ClusterSnapshot.PoolDetails;
import dev.coordinator.cli.top.ClusterSnapshot.PoolListing;
import dev.coordinator.cli.top.ClusterSnapshot.TimePoint;
import dev.coordinator.command.connection.FailureReason;
import dev.coordinator.command.connection.FailureReason.ReasonKind;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.v1.Finding;
import dev.coordinator.v1.Instance;
import dev.coordinator.v1.NodeRole;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolState;
import dev.coordinator.v1.Primary;
import dev.coordinator.v1.Role;
import dev.coordinator.v1.Severity;
import dev.coordinator.v1.StatusResponse;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Sample cluster with pools in every state. */
final class SampleCluster {

    static final TimePoint READ = TimePoint.now(timeOfReading());

    private SampleCluster() {}

    /** Returns a clock that stands at {@link #READ}. */
    static ManualTime timeOfReading() {
        return new ManualTime()
                .setWallClock(Instant.ofEpochSecond(Samples.NOON.getSeconds()).plusSeconds(600));
    }

    /** The time this long after {@link #READ}. */
    static TimePoint after(long millis) {
        return new TimePoint(READ.millis() + millis, READ.wallTime().plusMillis(millis));
    }

    static List<NodeView> nodes() {
        return List.of(
                NodeViews.unreachable(
                        "n3", "10.1.0.3:7400", new FailureReason(ReasonKind.REFUSED, "connection refused")),
                NodeViews.responding(status("n1", NodeRole.NODE_ROLE_LEADER, 1200), "10.1.0.1:7400"),
                NodeViews.responding(status("n2", NodeRole.NODE_ROLE_FOLLOWER, 1190), "10.1.0.2:7400"));
    }

    static StatusResponse status(String id, NodeRole role, long applied) {
        return StatusResponse.newBuilder()
                .setClusterId("prod")
                .setNodeId(id)
                .setRole(role)
                .setTerm(7)
                .setLeaderId(role == NodeRole.NODE_ROLE_CANDIDATE ? "" : "n1")
                .setAppliedIndex(applied)
                .setCommittedIndex(applied)
                .setUptimeMs(7_200_000)
                .build();
    }

    static ClusterSnapshot reading(List<NodeView> nodes, PoolListing poolListing, Optional<PoolDetails> poolDetails) {
        QuorumStatus quorumStatus = QuorumStatus.of(nodes);
        return new ClusterSnapshot(
                nodes,
                Optional.of(quorumStatus),
                quorumStatus.hasQuorum()
                        ? Optional.of(new ApplyRates("n1", Optional.of(1203.6), 41.25))
                        : Optional.empty(),
                poolListing,
                poolDetails);
    }

    static ClusterSnapshot reading() {
        return reading(nodes(), listing(DataSource.current("n1", READ)), Optional.empty());
    }

    static PoolListing listing(DataSource dataSource) {
        return new PoolListing(
                List.of(
                        pool("a-well"),
                        pool("b-paused").toBuilder().addFindings(Samples.PAUSED).build(),
                        pool("c-alone").toBuilder()
                                .setSuccessors(0)
                                .addFindings(Samples.NO_SUCCESSOR)
                                .addFindings(Samples.PAUSED)
                                .build(),
                        vacant("d-vacant").toBuilder()
                                .addAllFindings(Samples.VACANT.getFindingsList())
                                .build(),
                        pool("e-silent").toBuilder()
                                .setLeaseRemainingMs(70_000)
                                .addFindings(Finding.newBuilder()
                                        .setCheck("renewal")
                                        .setSeverity(Severity.SEVERITY_WARNING)
                                        .setTitle("renewal overdue")
                                        .setText("the primary is overdue with its check-in")
                                        .setRank(7))
                                .build(),
                        vacant("f-old")),
                false,
                dataSource);
    }

    static Pool pool(String name) {
        return Pool.newBuilder()
                .setName(name)
                .setState(PoolState.POOL_STATE_HELD)
                .setPrimary(Primary.newBuilder()
                        .setInstanceId("app-1")
                        .setEpoch(17)
                        .setSince(Samples.NOON)
                        .setAddress("10.0.0.1:8080")
                        .setConfirmed(true))
                .setLeaseRemainingMs(110_400)
                .setSettings(Samples.SETTINGS)
                .setInstances(4)
                .setLive(3)
                .setSuccessors(2)
                .addNextInLine("app-2")
                .setLastChange(Samples.GRANT)
                .build();
    }

    static Pool vacant(String name) {
        return Pool.newBuilder()
                .setName(name)
                .setState(PoolState.POOL_STATE_VACANT)
                .setSettings(Samples.SETTINGS)
                .setInstances(2)
                .setLive(1)
                .build();
    }

    static PoolDetails detail(DataSource dataSource) {
        return new PoolDetails(
                "orders",
                Optional.of(pool("orders")),
                List.of(
                        instance("app-1", Role.ROLE_PRIMARY, 9_600),
                        instance("app-2", Role.ROLE_STANDBY, 3_000),
                        instance("app-3", Role.ROLE_UNELECTABLE, 31_000).toBuilder()
                                .setUnelectableReason("replica lags")
                                .build(),
                        instance("app-4", Role.ROLE_STANDBY, 500_000).toBuilder()
                                .setLive(false)
                                .setFresh(false)
                                .build()),
                false,
                List.of(Samples.GRANT),
                dataSource);
    }

    private static Instance instance(String id, Role role, long ago) {
        return Instance.newBuilder()
                .setInstanceId(id)
                .setRole(role)
                .setLive(true)
                .setFresh(true)
                .setAddress("10.0.0.7:8080")
                .setLastCheckInAgoMs(ago)
                .build();
    }
}
