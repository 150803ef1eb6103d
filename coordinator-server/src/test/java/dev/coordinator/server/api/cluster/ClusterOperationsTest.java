package dev.coordinator.server.api.cluster;

import static dev.coordinator.server.api.TestNode.info;
import static dev.coordinator.server.api.TestNode.statusOf;
import static dev.coordinator.server.api.TestNode.violations;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.rpc.BadRequest;
import com.google.rpc.Code;
import com.google.rpc.RetryInfo;
import com.google.rpc.Status;
import dev.coordinator.server.api.TestNode;
import dev.coordinator.server.api.TestNodes;
import dev.coordinator.server.cluster.ClusterMember.MemberState;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.Roster;
import dev.coordinator.server.cluster.RosterHistory;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.membership.MembershipReconciler.ChangeProgress;
import dev.coordinator.server.membership.NodeInfo;
import dev.coordinator.server.replication.ReplicatedLog.LogStatus;
import dev.coordinator.v1.AddNodeRequest;
import dev.coordinator.v1.ClusterOperationsServiceGrpc;
import dev.coordinator.v1.DrainNodeRequest;
import dev.coordinator.v1.GetMetricsRequest;
import dev.coordinator.v1.GetMetricsResponse;
import dev.coordinator.v1.ListNodeChangesRequest;
import dev.coordinator.v1.ListNodeChangesResponse;
import dev.coordinator.v1.LogWrites;
import dev.coordinator.v1.MoveNodeRequest;
import dev.coordinator.v1.Node;
import dev.coordinator.v1.NodeChange;
import dev.coordinator.v1.NodeChangeKind;
import dev.coordinator.v1.NodeStanding;
import dev.coordinator.v1.RemoveNodeRequest;
import dev.coordinator.v1.StatusRequest;
import dev.coordinator.v1.StatusResponse;
import dev.coordinator.v1.TransferLeadershipRequest;
import dev.coordinator.v1.UndrainNodeRequest;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Operations on the cluster's nodes over gRPC: add, remove, drain, status and metrics. */
final class ClusterOperationsTest {

    private static final NodeId N3 = new NodeId("n3");

    private TestNode node;

    @BeforeEach
    void start() throws IOException {
        node = TestNode.start();
        node.nodes.rosterHolder.replicated(RosterHistory.of(node.nodes.rosterHolder.seed()));
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void addedNodeIsListedAsJoining() {
        node.nodes.listening = Optional.of(new NodeInfo(N3, new StorageId(9), 0, false));

        assertThat(stub().addNode(addRequest().build()).getNodesList())
                .extracting(Node::getNodeId, Node::getStanding)
                .contains(tuple("n3", NodeStanding.NODE_STANDING_JOINING));

        node.nodes.changeProgress = Optional.of(new ChangeProgress(N3, 42, ""));
        Node listed = status().getNodes(2);
        assertThat(listed.getStanding()).isEqualTo(NodeStanding.NODE_STANDING_JOINING);
        assertThat(listed.getLastLogIndex()).isEqualTo(42);
        assertThat(listed.getWithinReach()).isTrue();
        assertThat(status().getRosterVersion()).isEqualTo(2);
    }

    @Test
    void everyInvalidFieldIsNamed() {
        Status rejected = statusOf(() -> stub().addNode(AddNodeRequest.newBuilder()
                .setNodeId("no/node")
                .setApiAddress("nowhere")
                .setRaftAddress("::1:7401")
                .setComment("x".repeat(257))
                .build()));

        assertThat(rejected.getCode()).isEqualTo(Code.INVALID_ARGUMENT.getNumber());
        assertThat(violations(rejected))
                .extracting(BadRequest.FieldViolation::getField)
                .containsExactly("node_id", "api_address", "raft_address", "comment");
        assertThat(violations(statusOf(() -> stub().moveNode(MoveNodeRequest.newBuilder()
                        .setNodeId("n1")
                        .setApiAddress("0.0.0.0:1")
                        .setRaftAddress("h:0")
                        .build()))))
                .extracting(BadRequest.FieldViolation::getField)
                .containsExactly("api_address", "raft_address");
        assertThat(node.nodes.rosterHolder.replicated().version()).isEqualTo(1);
    }

    @Test
    void rejectionsHaveTheirOwnCodesAndReasons() {
        assertRejected(statusOf(() -> stub().addNode(addRequest().build())), Code.FAILED_PRECONDITION, "NOT_REACHED");
        assertRejected(statusOf(() -> stub().removeNode(removeRequest("n9"))), Code.NOT_FOUND, "UNKNOWN_NODE");
        assertRejected(
                statusOf(() -> stub().addNode(addRequest().setNodeId("n2").build())),
                Code.ALREADY_EXISTS,
                "KNOWN_NODE");
        node.nodes.reachable.remove(new NodeId("n2"));
        assertRejected(
                statusOf(() -> stub().removeNode(removeRequest("n1"))), Code.FAILED_PRECONDITION, "QUORUM_AT_RISK");
        assertRejected(
                statusOf(() -> stub().transferLeadership(TransferLeadershipRequest.getDefaultInstance())),
                Code.FAILED_PRECONDITION,
                "NOT_REACHED");
        node.nodes.reachable.add(new NodeId("n2"));
        setNodeInfo("n2", true);
        assertRejected(
                statusOf(() -> stub().transferLeadership(TransferLeadershipRequest.newBuilder()
                        .setTo("n2")
                        .build())),
                Code.FAILED_PRECONDITION,
                "DRAINED");
        setNodeInfo("n2", false);
        node.nodes.obstacle = Optional.of("Changing the configuration");
        assertRejected(
                statusOf(() -> stub().transferLeadership(TransferLeadershipRequest.getDefaultInstance())),
                Code.FAILED_PRECONDITION,
                "NOT_NOW");
        assertThat(statusOf(() -> stub().transferLeadership(TransferLeadershipRequest.getDefaultInstance()))
                        .getDetailsList())
                .anyMatch(detail -> detail.is(RetryInfo.class));
        assertThat(node.nodes.rosterHolder.replicated().version()).isEqualTo(1);
    }

    @Test
    void followerNamesTheLeader() {
        node.log.become(LogStatus.RaftRole.FOLLOWER, Optional.of(new NodeId("n2")));

        Status rejected = statusOf(() -> stub().removeNode(removeRequest("n1")));

        assertRejected(rejected, Code.UNAVAILABLE, "NOT_LEADER");
        assertThat(info(rejected).getMetadataMap())
                .containsEntry("leader", "n2")
                .containsEntry("leader_address", "host2:7400");
        node.log.become(LogStatus.RaftRole.CANDIDATE, Optional.empty());
        assertRejected(statusOf(() -> stub().removeNode(removeRequest("n1"))), Code.UNAVAILABLE, "NO_LEADER");
    }

    @Test
    void removedNodeIsListedAsLeaving() {
        assertThat(stub().removeNode(removeRequest("n2")).getNodes(1).getStanding())
                .isEqualTo(NodeStanding.NODE_STANDING_LEAVING);
        assertThat(node.nodes
                        .rosterHolder
                        .replicated()
                        .memberInTransition()
                        .map(clusterMember -> clusterMember.state()))
                .contains(MemberState.LEAVING);
    }

    @Test
    void drainedNodeAvoidsLeadershipAndReportsIt() {
        makeOthersRespond(false);
        stub().drainNode(DrainNodeRequest.newBuilder().setNodeId("n1").build());
        assertThat(node.nodes.draining).isTrue();
        assertThat(status().getDraining()).isTrue();

        stub().undrainNode(UndrainNodeRequest.newBuilder().setNodeId("n1").build());
        assertThat(node.nodes.draining).isFalse();
        assertThat(status().getDraining()).isFalse();
    }

    @Test
    void nodeIsNotDrainedWithoutAQuorumOfOthers() {
        DrainNodeRequest drain = DrainNodeRequest.newBuilder().setNodeId("n1").build();
        assertRejected(statusOf(() -> stub().drainNode(drain)), Code.FAILED_PRECONDITION, "QUORUM_AT_RISK");
        assertThat(node.nodes.draining).isFalse();
        assertThat(status().getDraining()).isFalse();

        makeOthersRespond(false);
        stub().drainNode(drain);
        makeOthersRespond(true);
        stub().drainNode(drain);
        assertThat(status().getDraining()).isTrue();
    }

    /** Makes the two other voters respond. */
    private void makeOthersRespond(boolean draining) {
        Roster three = node.nodes.rosterHolder.seed().with(TestNodes.member("n3", 3));
        node.nodes.rosterHolder.replicated(RosterHistory.of(three));
        three.members()
                .values()
                .forEach(clusterMember -> node.nodes.nodeInfos.put(
                        clusterMember.raft(),
                        new NodeInfo(clusterMember.id(), clusterMember.storageId(), 7, draining)));
    }

    @Test
    void nodeCanOnlyDrainItself() {
        Status rejected = statusOf(() ->
                stub().drainNode(DrainNodeRequest.newBuilder().setNodeId("n2").build()));

        assertRejected(rejected, Code.FAILED_PRECONDITION, "WRONG_NODE");
        assertThat(info(rejected).getMetadataMap()).containsEntry("address", "host2:7400");
        assertThat(node.nodes.draining).isFalse();
    }

    @Test
    void statusHasDiskSpaceAndClock() {
        assertThat(status().getDiskFreeBytes()).isEqualTo(3);
        assertThat(status().getDiskTotalBytes()).isEqualTo(4);
        assertThat(status().getWallTimeMs()).isEqualTo(node.time.millis());
    }

    @Test
    void statusHasTheWriteLatencyOfTheLog() {
        assertThat(status().getLogWrites())
                .isEqualTo(LogWrites.newBuilder()
                        .setWindowMs(60_000)
                        .setCount(5)
                        .setMedianUs(200)
                        .setP99Us(3_000)
                        .setMaxUs(4_000)
                        .build());
    }

    @Test
    void statusHasTheRequesterOfANodeChange() {
        node.nodes.listening = Optional.of(new NodeInfo(N3, new StorageId(9), 0, false));
        stub().addNode(addRequest()
                .setRequestedBy("alice")
                .setComment("new machine")
                .build());
        stub().removeNode(removeRequest("n3"));

        ListNodeChangesResponse reported = node.cluster().listNodeChanges(ListNodeChangesRequest.getDefaultInstance());

        assertThat(reported.getNodeId()).isEqualTo("n1");
        assertThat(reported.getRosterVersion()).isEqualTo(3);
        assertThat(reported.getChangesList())
                .containsExactly(
                        NodeChange.newBuilder()
                                .setKind(NodeChangeKind.NODE_CHANGE_KIND_ADDED)
                                .setNode(third(NodeStanding.NODE_STANDING_JOINING))
                                .setRequestedBy("alice from 127.0.0.1")
                                .setComment("new machine")
                                .setWallTimeMs(TestNodes.WALL)
                                .setRosterVersion(2)
                                .build(),
                        NodeChange.newBuilder()
                                .setKind(NodeChangeKind.NODE_CHANGE_KIND_REMOVED)
                                .setNode(third(NodeStanding.NODE_STANDING_LEAVING))
                                .setRequestedBy("someone from 127.0.0.1")
                                .setWallTimeMs(TestNodes.WALL)
                                .setRosterVersion(3)
                                .build());
    }

    /** The longest accepted name fits into the record together with the caller's address. */
    @Test
    void longestRequesterNameIsRecorded() {
        node.nodes.listening = Optional.of(new NodeInfo(N3, new StorageId(9), 0, false));
        String name = "\uD83D\uDE00".repeat(192);
        String comment = "\uD83D\uDE00".repeat(256);

        stub().addNode(addRequest().setRequestedBy(name).setComment(comment).build());

        NodeChange reported = node.cluster()
                .listNodeChanges(ListNodeChangesRequest.getDefaultInstance())
                .getChanges(0);
        assertThat(reported.getRequestedBy()).isEqualTo(name + " from 127.0.0.1");
        assertThat(reported.getComment()).isEqualTo(comment);
    }

    private static Node third(NodeStanding standing) {
        return Node.newBuilder()
                .setNodeId("n3")
                .setApiAddress("host3:7400")
                .setRaftAddress("host3:7401")
                .setStanding(standing)
                .build();
    }

    @Test
    void metricsAreReturnedUpToOneMebibyte() {
        node.nodes.metrics = "up 1\n";
        assertThat(node.cluster().getMetrics(GetMetricsRequest.getDefaultInstance()))
                .isEqualTo(GetMetricsResponse.newBuilder()
                        .setNodeId("n1")
                        .setText("up 1\n")
                        .build());

        node.nodes.metrics = "x".repeat(1 << 20);
        assertThat(node.cluster()
                        .getMetrics(GetMetricsRequest.getDefaultInstance())
                        .getText())
                .hasSize(1 << 20);

        node.nodes.metrics = "# TYPE up gauge\nup 1\n" + "x".repeat(1 << 20);
        assertThat(node.cluster()
                        .getMetrics(GetMetricsRequest.getDefaultInstance())
                        .getLeftOutList())
                .hasSize(1);
    }

    private void setNodeInfo(String name, boolean draining) {
        node.nodes
                .rosterHolder
                .replicated()
                .member(new NodeId(name))
                .ifPresent(clusterMember -> node.nodes.nodeInfos.put(
                        clusterMember.raft(),
                        new NodeInfo(clusterMember.id(), clusterMember.storageId(), 7, draining)));
    }

    private static AddNodeRequest.Builder addRequest() {
        return AddNodeRequest.newBuilder()
                .setNodeId("n3")
                .setApiAddress("host3:7400")
                .setRaftAddress("host3:7401");
    }

    private static RemoveNodeRequest removeRequest(String id) {
        return RemoveNodeRequest.newBuilder().setNodeId(id).build();
    }

    private static void assertRejected(Status status, Code code, String reason) {
        assertThat(status.getCode()).isEqualTo(code.getNumber());
        assertThat(info(status).getReason()).isEqualTo(reason);
    }

    private StatusResponse status() {
        return node.cluster().status(StatusRequest.getDefaultInstance());
    }

    private ClusterOperationsServiceGrpc.ClusterOperationsServiceBlockingStub stub() {
        return ClusterOperationsServiceGrpc.newBlockingStub(node.channel());
    }
}
