package dev.coordinator.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.PrimaryListener;
import dev.coordinator.client.StandbyReason;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.Consistency;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.ListPoolsRequest;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.Role;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** A cluster of three real server processes, with real clients over loopback. */
final class ClusterIT {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int POOLS = 10;

    @TempDir
    static Path folder;

    private static NodeCluster nodes;

    private String pool = "";

    @BeforeAll
    static void start() throws Exception {
        nodes = ClusterSpec.nodes(3).withSteadyLeader().start(folder);
    }

    /** Each test has pools of its own. */
    @BeforeEach
    void startMissingNodesAndNamePools(TestInfo test) throws Exception {
        nodes.startMissing();
        pool = test.getTestMethod().orElseThrow().getName() + "-";
    }

    @AfterAll
    static void stop() throws Exception {
        nodes.stop();
    }

    @Test
    void crashOfTheLeaderMovesNoPrimaryAndCheckInsContinue() throws Exception {
        AtomicInteger stepsDown = new AtomicInteger();
        try (Coordinator client = Coordinator.connect(nodes.endpoints())) {
            List<Membership> members = joinPools(client, stepsDown);
            await().atMost(PATIENCE)
                    .until(() -> members.stream().filter(Membership::isPrimary).count() == POOLS);
            Map<String, String> before = primaries(0);

            int leader = nodes.awaitLeader();
            int survivor = (leader + 1) % 3;
            int known = nodes.node(survivor).output().length();

            nodes.kill(leader);

            await().atMost(PATIENCE)
                    .untilAsserted(
                            () -> assertThat(nodes.node(survivor).output().substring(known))
                                    .contains("event=leader-connection-closed"));
            assertThat(primaries(survivor)).hasSize(POOLS).isEqualTo(before);
            assertThat(stepsDown).hasValue(0);
            assertThat(members.stream().filter(Membership::isPrimary)).hasSize(POOLS);
        }
    }

    @Test
    void crashOfAllNodesLosesNoPrimaryAndNoEpoch() throws Exception {
        checkInEverywhere();
        Map<String, String> before = primaries(0);
        nodes.killAll();
        nodes.startMissing();
        assertThat(before).hasSize(POOLS);
        assertThat(primaries(1)).isEqualTo(before);
    }

    @Test
    void withoutAQuorumNothingIsGrantedAndTheErrorSaysSo() throws Exception {
        checkInEverywhere();
        nodes.awaitCaughtUp();

        nodes.kill(0);
        nodes.kill(1);

        assertThatThrownBy(() -> checkIn(nodes.rawChannel(2), "new-pool", "x", 1, 1))
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        failure -> assertThat(failure.getStatus().getCode())
                                .isIn(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED));
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThatThrownBy(() -> checkIn(nodes.rawChannel(2), "new-pool", "x", 1, 2))
                        .isInstanceOfSatisfying(
                                StatusRuntimeException.class,
                                failure -> assertThat(failure.getStatus().getCode())
                                        .isEqualTo(Status.Code.UNAVAILABLE)));
        assertThat(list(2, Consistency.CONSISTENCY_STALE)).hasSize(POOLS);
    }

    @Test
    void leaderThatIsStoppedNormallyTransfersLeadershipAndExitsWithSuccess() throws Exception {
        checkInEverywhere();
        nodes.awaitCaughtUp();
        int leader = nodes.awaitLeader();
        int status = nodes.process(leader).stop();
        assertThat(status).isEqualTo(143);
        assertThat(nodes.process(leader).output()).contains("event=leadership-transferred", "event=stopped");
        assertThat(primaries((leader + 1) % 3)).hasSize(POOLS);
    }

    @Test
    void deadPrimaryIsReplacedByAnInstanceAtAnotherNode() throws Exception {
        nodes.settings(pool, 500, 1_500);
        try (Coordinator survivor = Coordinator.connect(nodes.endpoints()[2])) {
            CheckInResponse first = checkIn(nodes.channel(0), pool, "doomed", 7, 1);
            assertThat(first.getRole()).isEqualTo(Role.ROLE_PRIMARY);
            Membership standby = survivor.join(Member.of(pool, "heir"));
            OptionalLong epoch = await().atMost(PATIENCE).until(standby::fencingToken, OptionalLong::isPresent);
            assertThat(epoch.orElseThrow()).isGreaterThan(first.getEpoch());
        }
    }

    private List<Membership> joinPools(Coordinator client, AtomicInteger stepsDown) {
        List<Membership> members = new ArrayList<>();
        for (int number = 0; number < POOLS; number++) {
            nodes.settings(pool + number, 1_000, 20_000);
            for (String instance : List.of("a", "b", "c")) {
                members.add(client.join(Member.of(pool + number, instance), new PrimaryListener() {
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

    private void checkInEverywhere() {
        for (int number = 0; number < POOLS; number++) {
            checkIn(nodes.channel(number % 3), pool + number, "a", number + 1, 1);
        }
    }

    private CheckInResponse checkIn(Channel channel, String pool, String instance, long incarnation, long seq) {
        return LeaseServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(10, TimeUnit.SECONDS)
                .checkIn(CheckInRequest.newBuilder()
                        .setPool(pool)
                        .setInstanceId(instance)
                        .setIncarnation(incarnation)
                        .setSeq(seq)
                        .build());
    }

    /** Pool → its primary and epoch, for the pools that have one. */
    private Map<String, String> primaries(int node) {
        Map<String, String> primaries = new TreeMap<>();
        for (Pool each : list(node, Consistency.CONSISTENCY_LINEARIZABLE)) {
            if (each.hasPrimary()) {
                primaries.put(
                        each.getName(),
                        each.getPrimary().getInstanceId() + "@"
                                + each.getPrimary().getEpoch());
            }
        }
        return primaries;
    }

    private List<Pool> list(int node, Consistency consistency) {
        return PoolServiceGrpc.newBlockingStub(nodes.channel(node))
                .listPools(ListPoolsRequest.newBuilder()
                        .setPageSize(1000)
                        .setConsistency(consistency)
                        .build())
                .getPoolsList()
                .stream()
                .filter(each -> each.getName().startsWith(pool))
                .toList();
    }
}
