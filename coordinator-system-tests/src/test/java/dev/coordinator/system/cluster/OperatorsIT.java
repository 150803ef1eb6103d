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
import dev.coordinator.v1.Change;
import dev.coordinator.v1.ChangeCause;
import dev.coordinator.v1.ChangeKind;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.DeletePoolRequest;
import dev.coordinator.v1.ExplainRequest;
import dev.coordinator.v1.ExplainResponse;
import dev.coordinator.v1.GetHistoryRequest;
import dev.coordinator.v1.GetPoolRequest;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.Obstacle;
import dev.coordinator.v1.Outlook;
import dev.coordinator.v1.PauseRequest;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.PoolState;
import dev.coordinator.v1.ResumeRequest;
import dev.coordinator.v1.SwitchOverRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** Operations on pools in a cluster of three real server processes, each sent to a follower. */
@Tag("operations")
final class OperatorsIT {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    static Path folder;

    private static NodeCluster nodes;

    private final BlockingQueue<String> notifications = new LinkedBlockingQueue<>();
    private String pool = "";
    private int follower;

    @BeforeAll
    static void start() throws Exception {
        nodes = ClusterSpec.nodes(3).withSteadyLeader().start(folder);
    }

    /** Each test has a pool of its own. */
    @BeforeEach
    void namePool(TestInfo test) {
        pool = test.getTestMethod().orElseThrow().getName();
        follower = (nodes.awaitLeader() + 1) % 3;
    }

    @AfterAll
    static void stop() throws Exception {
        nodes.stop();
    }

    @Test
    void switchoverStopsTheOldPrimaryFirstAndMeasuresTheGap() throws Exception {
        nodes.settings(pool, 8_000, 30_000); // A successor that is half an interval late is passed over.
        try (Coordinator client = Coordinator.connect(nodes.endpoints())) {
            Membership old = client.join(Member.of(pool, "old"), recordingListener());
            assertThat(next()).startsWith("primary ");
            Membership heir = client.join(Member.of(pool, "heir"));
            await().atMost(PATIENCE).until(() -> pool().getSuccessors() == 1);

            Outlook outlook = operations()
                    .switchOver(SwitchOverRequest.newBuilder()
                            .setPool(pool)
                            .setTo("heir")
                            .setRequestedBy("alice@laptop")
                            .setComment("deploy 42")
                            .build())
                    .getOutlook();

            assertThat(outlook.getPrimary()).isEqualTo("old");
            assertThat(outlook.getSuccessor()).isEqualTo("heir");
            assertThat(next()).isEqualTo("standby STEP_DOWN");
            await().atMost(PATIENCE).until(heir::isPrimary);
            assertThat(old.isPrimary()).isFalse();
            Change grant = lastChange();
            assertThat(grant.getKind()).isEqualTo(ChangeKind.CHANGE_KIND_GRANTED);
            assertThat(grant.getCause()).isEqualTo(ChangeCause.CHANGE_CAUSE_SWITCHOVER);
            assertThat(grant.getActor()).isEqualTo("alice@laptop from 127.0.0.1");
            assertThat(grant.getComment()).isEqualTo("deploy 42");
            assertThat(grant.getVacantForMs()).isLessThan(12_000);
        }
    }

    @Test
    void pausedPoolHasNoPrimaryUntilItIsResumed() {
        nodes.settings(pool, 500, 1_500);
        checkIn("doomed", 1);
        try (Coordinator client = Coordinator.connect(nodes.endpoints())) {
            operations().pause(PauseRequest.newBuilder().setPool(pool).build());
            Membership standby = client.join(Member.of(pool, "standby"));

            await().atMost(PATIENCE).untilAsserted(() -> {
                assertThat(pool().getState()).isEqualTo(PoolState.POOL_STATE_VACANT);
                assertThat(pool().getLive()).isEqualTo(1);
                ExplainResponse why = PoolServiceGrpc.newBlockingStub(nodes.channel(follower))
                        .explain(ExplainRequest.newBuilder().setPool(pool).build());
                assertThat(why.getObstacle()).isEqualTo(Obstacle.OBSTACLE_PAUSED);
                assertThat(standby.status().paused()).isTrue();
            });
            assertThat(standby.isPrimary()).isFalse();

            operations().resume(ResumeRequest.newBuilder().setPool(pool).build());

            await().atMost(PATIENCE).until(standby::isPrimary);
        }
    }

    @Test
    void deletedPoolIsGrantedAgainOnlyAfterItsLastLeaseHasEnded() throws Exception {
        nodes.settings(pool, 1_000, 10_000);
        try (Coordinator client = Coordinator.connect(nodes.endpoints())) {
            client.join(Member.of(pool, "a"), recordingListener());
            String first = next();
            assertThat(first).startsWith("primary ");

            Outlook outlook = operations()
                    .deletePool(DeletePoolRequest.newBuilder().setPool(pool).build())
                    .getOutlook();

            assertThat(outlook.getWithinMs()).isPositive();
            assertThat(next()).isEqualTo("standby EPOCH_ENDED");
            String second = next();
            assertThat(second).startsWith("primary ");
            assertThat(epoch(second)).isGreaterThan(epoch(first));
            assertThat(history())
                    .extracting(Change::getKind)
                    .startsWith(ChangeKind.CHANGE_KIND_POOL_DELETED)
                    .endsWith(ChangeKind.CHANGE_KIND_GRANTED);
        }
    }

    private static long epoch(String primary) {
        return Long.parseLong(primary.substring("primary ".length()));
    }

    private PrimaryListener recordingListener() {
        return new PrimaryListener() {
            @Override
            public void onPrimary(Epoch epoch) {
                notifications.add("primary " + epoch.number());
            }

            @Override
            public void onStandby(StandbyReason reason) {
                notifications.add("standby " + reason);
            }
        };
    }

    private String next() throws InterruptedException {
        String next = notifications.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        assertThat(next).as("notification of the application in time").isNotNull();
        return String.valueOf(next);
    }

    private void checkIn(String instance, long incarnation) {
        LeaseServiceGrpc.newBlockingStub(nodes.channel(follower))
                .checkIn(CheckInRequest.newBuilder()
                        .setPool(pool)
                        .setInstanceId(instance)
                        .setIncarnation(incarnation)
                        .setSeq(1)
                        .build());
    }

    private PoolOperationsServiceGrpc.PoolOperationsServiceBlockingStub operations() {
        return PoolOperationsServiceGrpc.newBlockingStub(nodes.channel(follower));
    }

    private Pool pool() {
        return PoolServiceGrpc.newBlockingStub(nodes.channel(follower))
                .getPool(GetPoolRequest.newBuilder().setPool(pool).build())
                .getPool();
    }

    private Change lastChange() {
        List<Change> history = history();
        return history.get(history.size() - 1);
    }

    private List<Change> history() {
        return PoolServiceGrpc.newBlockingStub(nodes.channel(follower))
                .getHistory(GetHistoryRequest.newBuilder().setPool(pool).build())
                .getChangesList();
    }
}
