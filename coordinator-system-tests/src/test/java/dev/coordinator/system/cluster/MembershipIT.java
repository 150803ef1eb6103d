package dev.coordinator.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.PrimaryListener;
import dev.coordinator.client.StandbyReason;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.v1.AddNodeRequest;
import dev.coordinator.v1.ClusterOperationsServiceGrpc;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.ListNodeChangesRequest;
import dev.coordinator.v1.ListPoolsRequest;
import dev.coordinator.v1.Node;
import dev.coordinator.v1.NodeStanding;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.RemoveNodeRequest;
import dev.coordinator.v1.StatusResponse;
import dev.coordinator.v1.TransferLeadershipRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three real server processes grow to five and shrink to three others, under about 1,000 check-ins a second and
 * repeated transfers of leadership: no instance loses its lease.
 */
@Tag("membership")
@Tag("alone")
@Tag("stress")
final class MembershipIT {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int POOLS = 50;

    /** Instances in each pool, for 1,000 check-ins a second by default. */
    private static final int INSTANCES = Integer.getInteger("membership.instances", 4);

    private static final int INTERVAL_MILLIS = 200;
    private static final int TTL_MILLIS = 30_000;
    private static final int HANDOVER_SECONDS = 3;

    /** Minimum number of changes of leader, while there are five nodes and in the end; the test waits for it. */
    private static final int MIN_MOVES_OF_FIVE = 2;

    private static final int MIN_MOVES = 4;

    /** One of the first nodes, which stays until the end. */
    private static final int STAYS = 2;

    /** Number of times that the cluster grows and shrinks: once in a build, more in a soak test. */
    private static final int ROUNDS = Integer.getInteger("membership.rounds", 1);

    @TempDir
    Path folder;

    private final ScheduledExecutorService handovers = Executors.newSingleThreadScheduledExecutor();
    private final AtomicInteger handedOver = new AtomicInteger();
    private final AtomicInteger stepsDown = new AtomicInteger();

    /** Term → its leader, for the observed terms. */
    private final NavigableMap<Long, String> leaders = new ConcurrentSkipListMap<>();

    private final Set<Integer> nodes = ConcurrentHashMap.newKeySet();
    private NodeCluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = ClusterSpec.nodes(3).start(folder);
        nodes.addAll(Set.of(0, 1, 2));
    }

    @AfterEach
    void stop() throws Exception {
        handovers.shutdownNow();
        cluster.stop();
    }

    @Test
    @SuppressWarnings("FutureReturnValueIgnored") // Runs until the executor is shut down.
    void growingAndShrinkingUnderLoadLosesNoLease() throws Exception {
        String[] everywhere = IntStream.range(0, 5).mapToObj(cluster::api).toArray(String[]::new);
        try (Coordinator client = Coordinator.connect(everywhere)) {
            List<Membership> members = joinPools(client);
            await().atMost(PATIENCE)
                    .until(() -> members.stream().filter(Membership::isPrimary).count() == POOLS);
            Map<String, String> before = primaries();
            StatusResponse begin = cluster.node(STAYS).awaitStatus();
            handovers.scheduleWithFixedDelay(this::handOver, 1, HANDOVER_SECONDS, TimeUnit.SECONDS);

            add(cluster.startJoining());
            add(cluster.startJoining());
            awaitMoves(MIN_MOVES_OF_FIVE);
            for (int round = 1; round < ROUNDS; round++) {
                remove(round % 5, false);
                add(round % 5);
            }
            remove(0, true);
            remove(1, true);
            awaitMoves(MIN_MOVES);
            handovers.shutdown();
            assertThat(handovers.awaitTermination(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();

            requireLoad(begin, cluster.node(STAYS).awaitStatus());
            assertThat(primaries()).hasSize(POOLS).isEqualTo(before);
            assertThat(stepsDown).hasValue(0);
            assertThat(members.stream().filter(Membership::isPrimary)).hasSize(POOLS);
            assertThat(Set.copyOf(leaders.values())).hasSizeGreaterThan(1);
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(leader())
                            .hasValueSatisfying(leader -> assertThat(leader.getNodesList())
                                    .extracting(Node::getNodeId)
                                    .containsExactly("n2", "n3", "n4")));
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(changes())
                            .containsSubsequence(
                                    "added n3 by someone from 127.0.0.1",
                                    "joined n3 by ",
                                    "added n4 by someone from 127.0.0.1",
                                    "joined n4 by ",
                                    "removed n0 by someone from 127.0.0.1",
                                    "left n0 by ",
                                    "removed n1 by someone from 127.0.0.1",
                                    "left n1 by "));
        }
    }

    /**
     * Counts by cluster time, which stops without a leader: at least half of the check-ins that undisturbed instances
     * would send.
     */
    private static void requireLoad(StatusResponse begin, StatusResponse end) {
        long elapsedMillis = end.getClusterTimeMs() - begin.getClusterTimeMs();
        long wanted = (long) POOLS * INSTANCES * elapsedMillis / INTERVAL_MILLIS;
        long checkIns = end.getCheckInsApplied() - begin.getCheckInsApplied();

        System.out.printf("MEMBERSHIP %,d check-ins in %,d ms of cluster time%n", checkIns, elapsedMillis);
        assertThat(elapsedMillis).isGreaterThan(10L * INTERVAL_MILLIS);
        assertThat(checkIns)
                .as("check-ins in %d ms of cluster time, of %d", elapsedMillis, wanted)
                .isGreaterThan(wanted / 2);
    }

    /** Waits until at least one transfer that began after this call is done. */
    private void awaitMoves(int min) {
        int handovers = handedOver.get();
        await().atMost(PATIENCE).until(() -> handedOver.get() > handovers && moves() >= min);
    }

    /** Number of observed changes of leader. */
    private long moves() {
        List<String> inOrder = List.copyOf(leaders.values());
        return IntStream.range(1, inOrder.size())
                .filter(i -> !inOrder.get(i).equals(inOrder.get(i - 1)))
                .count();
    }

    private List<String> changes() {
        return ClusterServiceGrpc.newBlockingStub(cluster.channel(STAYS))
                .listNodeChanges(ListNodeChangesRequest.getDefaultInstance())
                .getChangesList()
                .stream()
                .map(change ->
                        change.getKind().name().replace("NODE_CHANGE_KIND_", "").toLowerCase(Locale.ROOT) + " "
                                + change.getNode().getNodeId() + " by " + change.getRequestedBy())
                .toList();
    }

    private List<Membership> joinPools(Coordinator client) {
        List<Membership> members = new ArrayList<>();
        for (int pool = 0; pool < POOLS; pool++) {
            cluster.settings("pool-" + pool, INTERVAL_MILLIS, TTL_MILLIS);
            for (int instance = 0; instance < INSTANCES; instance++) {
                members.add(client.join(Member.of("pool-" + pool, "i" + instance), new PrimaryListener() {
                    @Override
                    public void onPrimary(Epoch epoch) {}

                    @Override
                    public void onStandby(StandbyReason reason) {
                        stepsDown.incrementAndGet();
                    }
                }));
            }
        }
        return members;
    }

    private void add(int node) {
        nodes.add(node); // It may lead as soon as it votes.
        runOnLeader(stub -> stub.addNode(AddNodeRequest.newBuilder()
                .setNodeId("n" + node)
                .setApiAddress(cluster.api(node))
                .setRaftAddress(cluster.raft(node))
                .build()));
        await().atMost(PATIENCE)
                .until(() -> leader().flatMap(status -> listed(status, node))
                        .filter(listed -> listed.getStanding() == NodeStanding.NODE_STANDING_MEMBER)
                        .isPresent());
    }

    private void remove(int node, boolean permanently) throws InterruptedException {
        runOnLeader(stub -> {
            try {
                stub.removeNode(
                        RemoveNodeRequest.newBuilder().setNodeId("n" + node).build());
            } catch (StatusRuntimeException failed) {
                if (failed.getStatus().getCode()
                        != Status.Code.NOT_FOUND) { // Otherwise an earlier attempt has removed it.
                    throw failed;
                }
            }
        });
        await().atMost(PATIENCE)
                .until(() -> leader().filter(status -> listed(status, node).isEmpty())
                        .isPresent());
        if (permanently) {
            nodes.remove(node);
            cluster.kill(node);
        }
    }

    private void handOver() {
        try {
            leader().ifPresent(leader -> {
                stub(number(leader)).transferLeadership(TransferLeadershipRequest.getDefaultInstance());
                handedOver.incrementAndGet();
            });
        } catch (StatusRuntimeException retryable) {
            // The voters are changing, or another node leads by now; the next transfer will succeed.
            return;
        }
    }

    private interface Operation {
        void send(ClusterOperationsServiceGrpc.ClusterOperationsServiceBlockingStub stub);
    }

    /** All operations are safe to repeat, which is necessary while leadership moves. */
    private void runOnLeader(Operation operation) {
        await().atMost(PATIENCE)
                .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                .until(() -> {
                    Optional<StatusResponse> leader = leader();
                    leader.ifPresent(status -> operation.send(stub(number(status))));
                    return leader.isPresent();
                });
    }

    private ClusterOperationsServiceGrpc.ClusterOperationsServiceBlockingStub stub(int node) {
        return ClusterOperationsServiceGrpc.newBlockingStub(cluster.rawChannel(node))
                .withDeadlineAfter(10, TimeUnit.SECONDS);
    }

    /** Status of the node that leads according to itself and a majority. */
    private Optional<StatusResponse> leader() {
        List<StatusResponse> reported = List.copyOf(nodes).stream()
                .flatMap(node -> cluster.status(node).stream())
                .toList();
        Optional<StatusResponse> leader = reported.stream()
                .filter(status -> status.getLeaderId().equals(status.getNodeId()))
                .filter(status -> reported.stream()
                                .filter(other -> other.getLeaderId().equals(status.getNodeId()))
                                .count()
                        > reported.size() / 2)
                .findFirst();
        leader.ifPresent(status -> leaders.put(status.getTerm(), status.getNodeId()));
        return leader;
    }

    private static int number(StatusResponse status) {
        return Integer.parseInt(status.getNodeId().substring(1));
    }

    private static Optional<Node> listed(StatusResponse status, int node) {
        return status.getNodesList().stream()
                .filter(each -> each.getNodeId().equals("n" + node))
                .findFirst();
    }

    /** Pool → its primary and epoch in the cluster, read through a node that stays. */
    private Map<String, String> primaries() {
        Map<String, String> primaries = new TreeMap<>();
        for (Pool pool : pools()) {
            if (pool.hasPrimary()) {
                primaries.put(
                        pool.getName(),
                        pool.getPrimary().getInstanceId() + "@"
                                + pool.getPrimary().getEpoch());
            }
        }
        return primaries;
    }

    private List<Pool> pools() {
        return PoolServiceGrpc.newBlockingStub(cluster.channel(STAYS))
                .listPools(ListPoolsRequest.newBuilder().setPageSize(1000).build())
                .getPoolsList();
    }
}
