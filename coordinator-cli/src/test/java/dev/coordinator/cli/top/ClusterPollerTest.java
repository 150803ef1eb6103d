package dev.coordinator.cli.top;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.rpc.Code;
import dev.coordinator.cli.cluster.NodeView;
import dev.coordinator.cli.top.ClusterSnapshot.DataSource;
import dev.coordinator.cli.top.ClusterSnapshot.PoolDetails;
import dev.coordinator.cli.top.ClusterSnapshot.PoolListing;
import dev.coordinator.client.Endpoint;
import dev.coordinator.command.FakeNode;
import dev.coordinator.command.connection.ClusterClient;
import dev.coordinator.testing.ManualTime;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.Consistency;
import dev.coordinator.v1.GetHistoryResponse;
import dev.coordinator.v1.GetPoolRequest;
import dev.coordinator.v1.GetPoolResponse;
import dev.coordinator.v1.ListInstancesResponse;
import dev.coordinator.v1.ListPoolsRequest;
import dev.coordinator.v1.ListPoolsResponse;
import dev.coordinator.v1.Node;
import dev.coordinator.v1.NodeRole;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.StatusResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ClusterPollerTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final ManualTime time = SampleCluster.timeOfReading();
    private final FakeNode one = new FakeNode();
    private final FakeNode two = new FakeNode();
    private final ClusterClient clusterClient =
            new ClusterClient(time, List.of(Endpoint.parse(one.address())), TIMEOUT);
    private final ClusterPoller clusterPoller = new ClusterPoller(clusterClient, TIMEOUT, "", 1200);
    private final ClusterSnapshot nothing = ClusterSnapshot.none(SampleCluster.READ);

    @AfterEach
    void stop() {
        clusterClient.close();
        one.close();
        two.close();
    }

    @Test
    void allPagesAreReadAndOnlyTheFirstNeedsAQuorum() {
        lead(one);
        pools(one, 1100);

        PoolListing poolListing = clusterPoller.poll(nothing, "").poolListing();

        assertThat(poolListing.pools()).hasSize(1100);
        assertThat(poolListing.truncated()).isFalse();
        assertThat(poolListing.dataSource()).isEqualTo(DataSource.current("n1", SampleCluster.READ));
        assertThat(one.requests(ListPoolsRequest.class))
                .extracting(ListPoolsRequest::getConsistency)
                .containsExactly(
                        Consistency.CONSISTENCY_LINEARIZABLE,
                        Consistency.CONSISTENCY_STALE,
                        Consistency.CONSISTENCY_STALE);
    }

    @Test
    void poolsAreReadUpToTheLimit() {
        lead(one);
        pools(one, 5000);

        PoolListing poolListing = clusterPoller.poll(nothing, "").poolListing();

        assertThat(poolListing.pools()).hasSize(1200);
        assertThat(poolListing.truncated()).isTrue();
        assertThat(one.requests(ListPoolsRequest.class))
                .extracting(ListPoolsRequest::getPageSize)
                .containsExactly(500, 500, 200);
    }

    @Test
    void whenANodeFailsBetweenTwoPagesAllPagesComeFromAnother() {
        lead(one);
        follow(two);
        pools(two, 2);
        one.answers(PoolServiceGrpc.getListPoolsMethod(), request -> {
            refuseQuorum(one);
            return ListPoolsResponse.newBuilder()
                    .addPools(SampleCluster.pool("first"))
                    .setNextPageToken("1")
                    .build();
        });

        PoolListing poolListing = clusterPoller.poll(nothing, "").poolListing();

        assertThat(poolListing.pools()).containsExactly(SampleCluster.pool("pool-0"), SampleCluster.pool("pool-1"));
        assertThat(poolListing.dataSource()).isEqualTo(DataSource.current("n2", SampleCluster.READ));
    }

    @Test
    void whenTheNodeIsLostAnotherListedNodeIsUsed() {
        lead(one);
        follow(two);
        pools(one, 1);
        pools(two, 2);
        ClusterSnapshot before = clusterPoller.poll(nothing, "");
        assertThat(before.poolListing().dataSource().node()).isEqualTo("n1");

        one.close();
        ClusterSnapshot lost = clusterPoller.poll(before, "");
        // A node that is no endpoint is known only from the responses of other nodes, so one endpoint must respond.
        assertThat(lost.poolListing().dataSource().isStale()).isTrue();
        assertThat(lost.poolListing().pools()).hasSize(1);

        try (ClusterClient both = new ClusterClient(
                time, List.of(Endpoint.parse(one.address()), Endpoint.parse(two.address())), TIMEOUT)) {
            PoolListing after =
                    new ClusterPoller(both, TIMEOUT, "", 10).poll(before, "").poolListing();
            assertThat(after.dataSource()).isEqualTo(DataSource.current("n2", SampleCluster.READ));
            assertThat(after.pools()).hasSize(2);
        }
    }

    @Test
    void aLostNodeIsListedOnceWhateverItsAddress() {
        String alias = one.address().replace("127.0.0.1", "localhost");
        lead(one);
        follow(two);
        pools(one, 1);
        pools(two, 1);
        try (ClusterClient aliased =
                new ClusterClient(time, List.of(Endpoint.parse(alias), Endpoint.parse(two.address())), TIMEOUT)) {
            ClusterPoller patient = new ClusterPoller(aliased, TIMEOUT, "", 10);
            ClusterSnapshot before = patient.poll(nothing, "");
            assertThat(before.nodes()).extracting(NodeView::nodeId).containsExactly("n1", "n2");

            one.close();
            assertThat(patient.poll(before, "").nodes())
                    .extracting(NodeView::nodeId)
                    .containsExactlyInAnyOrder("n1", "n2");
            two.close();
            assertThat(patient.poll(before, "").nodes())
                    .extracting(NodeView::nodeId)
                    .containsExactlyInAnyOrder("n1", "n2");
        }
    }

    @Test
    void withoutAQuorumPoolsComeFromTheNodeThatHasAppliedMost() {
        candidate(one, "n1", 10);
        candidate(two, "n2", 20);
        pools(two, 3);
        refuseQuorum(one);

        PoolListing poolListing = clusterPoller.poll(nothing, "").poolListing();

        assertThat(poolListing.pools()).hasSize(3);
        assertThat(poolListing.dataSource().node()).isEqualTo("n2");
        assertThat(poolListing.dataSource().isStale()).isTrue();
    }

    @Test
    void whenReadingFailsTheEarlierStateIsKeptAndMarked() {
        lead(one);
        pools(one, 2);
        ClusterSnapshot before = clusterPoller.poll(nothing, "");
        one.refuses(PoolServiceGrpc.getListPoolsMethod(), FakeNode.refusal(Code.PERMISSION_DENIED, "not for you"));

        PoolListing after = clusterPoller.poll(before, "").poolListing();

        assertThat(after.pools()).hasSize(2);
        assertThat(after.dataSource().isLatestPoll()).isFalse();
        assertThat(after.dataSource().staleReason()).contains("not for you");
    }

    @Test
    void onlyAnOpenPoolIsRead() {
        lead(one);
        one.answers(
                PoolServiceGrpc.getGetPoolMethod(),
                request -> GetPoolResponse.newBuilder()
                        .setPool(SampleCluster.pool(request.getPool()))
                        .build());
        one.answers(PoolServiceGrpc.getListInstancesMethod(), request -> ListInstancesResponse.getDefaultInstance());
        one.answers(PoolServiceGrpc.getGetHistoryMethod(), request -> GetHistoryResponse.getDefaultInstance());

        ClusterSnapshot clusterSnapshot = clusterPoller.poll(nothing, "orders");

        assertThat(clusterSnapshot.poolDetails().orElseThrow().pool()).contains(SampleCluster.pool("orders"));
        assertThat(clusterSnapshot.poolDetails().orElseThrow().dataSource())
                .isEqualTo(DataSource.current("n1", SampleCluster.READ));
        assertThat(one.requests(GetPoolRequest.class)).hasSize(1);
        assertThat(one.requests(ListPoolsRequest.class)).isEmpty();
    }

    @Test
    void aDeletedOpenPoolDisappears() {
        lead(one);
        one.refuses(PoolServiceGrpc.getGetPoolMethod(), FakeNode.refusal(Code.NOT_FOUND, "there is no pool orders"));
        ClusterSnapshot before = new ClusterSnapshot(
                List.of(),
                nothing.quorumStatus(),
                nothing.applyRates(),
                nothing.poolListing(),
                Optional.of(SampleCluster.detail(DataSource.current("n1", SampleCluster.READ))));

        PoolDetails poolDetails =
                clusterPoller.poll(before, "orders").poolDetails().orElseThrow();

        assertThat(poolDetails.pool()).isEmpty();
        assertThat(poolDetails.dataSource().isStale()).isFalse();
    }

    @Test
    void nodesOfDifferentClustersShowNoPools() {
        lead(one);
        follow(two);
        two.answers(
                ClusterServiceGrpc.getStatusMethod(),
                request -> SampleCluster.status("n2", NodeRole.NODE_ROLE_FOLLOWER, 9).toBuilder()
                        .setClusterId("test")
                        .build());
        pools(one, 1);

        ClusterSnapshot clusterSnapshot = clusterPoller.poll(nothing, "");

        assertThat(clusterSnapshot.poolListing().dataSource().staleReason()).isNotEmpty();
        assertThat(clusterSnapshot.poolListing().pools()).isEmpty();
    }

    private void lead(FakeNode node) {
        status(node, SampleCluster.status("n1", NodeRole.NODE_ROLE_LEADER, 9));
    }

    private void follow(FakeNode node) {
        status(
                node,
                SampleCluster.status("n2", NodeRole.NODE_ROLE_FOLLOWER, 9).toBuilder()
                        .addNodes(listed("n1", one))
                        .addNodes(listed("n2", two))
                        .build());
        status(
                one,
                SampleCluster.status("n1", NodeRole.NODE_ROLE_LEADER, 9).toBuilder()
                        .addNodes(listed("n1", one))
                        .addNodes(listed("n2", two))
                        .build());
    }

    private void candidate(FakeNode node, String id, long applied) {
        status(
                node,
                SampleCluster.status(id, NodeRole.NODE_ROLE_CANDIDATE, applied).toBuilder()
                        .addNodes(listed("n1", one))
                        .addNodes(listed("n2", two))
                        .build());
    }

    private static Node listed(String id, FakeNode node) {
        return Node.newBuilder().setNodeId(id).setApiAddress(node.address()).build();
    }

    private static void status(FakeNode node, StatusResponse status) {
        node.answers(ClusterServiceGrpc.getStatusMethod(), request -> status);
    }

    private static void refuseQuorum(FakeNode node) {
        node.refuses(
                PoolServiceGrpc.getListPoolsMethod(),
                FakeNode.refusal(Code.UNAVAILABLE, "no leader", FakeNode.reason("NO_LEADER")));
    }

    /** Responds in pages. The page token is the number of the next pool. */
    private static void pools(FakeNode node, int count) {
        node.answers(PoolServiceGrpc.getListPoolsMethod(), request -> {
            int from = request.getPageToken().isEmpty() ? 0 : Integer.parseInt(request.getPageToken());
            int to = Math.min(count, from + request.getPageSize());
            ListPoolsResponse.Builder page = ListPoolsResponse.newBuilder().setNextPageToken(to < count ? "" + to : "");
            IntStream.range(from, to).forEach(number -> page.addPools(SampleCluster.pool("pool-" + number)));
            return page.build();
        });
    }
}
