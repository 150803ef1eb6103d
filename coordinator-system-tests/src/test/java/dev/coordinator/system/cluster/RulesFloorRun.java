package dev.coordinator.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.server.membership.RulesFloor;
import dev.coordinator.server.node.CommandRun;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.system.harness.ServerProcess;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.ClusterUpgradeServiceGrpc;
import dev.coordinator.v1.FailOverRequest;
import dev.coordinator.v1.HoldUpgradeRequest;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Upgrade of three nodes of an earlier release whose own upgrade is held, so that they use rules below the floor. */
@Tag("upgrade")
@ParameterizedClass
@MethodSource("dev.coordinator.system.cluster.UpgradeIT#earlierReleases")
final class RulesFloorRun {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int FLOOR = RulesFloor.VERSION.number();

    @Parameter
    Path earlier;

    @TempDir
    Path folder;

    private NodeCluster nodes;

    @BeforeEach
    void startWithOldRules() throws Exception {
        Path backup = oldBackup();
        nodes = ClusterSpec.nodes(3)
                .ofRelease(earlier)
                .restoredFrom(backup, CommandRun.newClusterId(backup))
                .start(folder);
        nodes.settings("orders", 1_000, 20_000);
        assumeThat(rulesOf(nodes.awaitLeader()))
                .as("the earlier release keeps old rules")
                .isEqualTo(FLOOR - 1);
        ClusterUpgradeServiceGrpc.newBlockingStub(nodes.channel(0))
                .holdUpgrade(HoldUpgradeRequest.getDefaultInstance());
    }

    @AfterEach
    void stop() {
        nodes.stop();
    }

    @Test
    void theFirstUpgradedFollowerRaisesTheRulesAndNoLeaseIsLost() throws Exception {
        try (Coordinator client = Coordinator.connect(nodes.endpoints())) {
            Membership primary = becomePrimary(client);
            OptionalLong epoch = primary.fencingToken();
            int leader = nodes.awaitLeader();

            upgrade((leader + 1) % 3);
            awaitFloorOn(leader);
            upgrade(leader);
            upgrade((leader + 2) % 3);

            assertThat(primary.isPrimary()).isTrue();
            assertThat(primary.fencingToken()).isEqualTo(epoch);
        }
    }

    @Test
    void aLeaderThatIsLostMeanwhileHoldsNothingUp() throws Exception {
        int leader = nodes.awaitLeader();
        int follower = (leader + 1) % 3;
        nodes.kill(leader);

        upgrade(follower);

        nodes.startAgain(leader);
        awaitFloorOn(leader);
    }

    /** Returns when the node has served a check-in. */
    private void upgrade(int node) throws Exception {
        nodes.process(node).stop();
        nodes.node(node).startWith(ServerProcess.THIS_RELEASE);
        CheckInRequest checkIn =
                CheckInRequest.newBuilder().setPool("probe").setInstanceId("a").build();
        await().atMost(PATIENCE)
                .ignoreException(StatusRuntimeException.class)
                .until(
                        () -> LeaseServiceGrpc.newBlockingStub(nodes.rawChannel(node))
                                .withDeadlineAfter(10, TimeUnit.SECONDS)
                                .checkIn(checkIn),
                        Objects::nonNull);
        awaitFloorOn(node);
    }

    private void awaitFloorOn(int node) {
        await().atMost(PATIENCE).until(() -> rulesOf(node) == FLOOR);
    }

    private long rulesOf(int node) {
        return nodes.status(node).map(status -> status.getRulesVersion()).orElse(0L);
    }

    /** A restored cluster grants a lease only by force at first. */
    private Membership becomePrimary(Coordinator client) {
        Membership membership = client.join(Member.of("orders", "a"));
        FailOverRequest force = FailOverRequest.newBuilder()
                .setPool("orders")
                .setTo("a")
                .setUnsafeNow(true)
                .build();
        await().atMost(PATIENCE)
                .ignoreException(StatusRuntimeException.class)
                .until(
                        () -> PoolOperationsServiceGrpc.newBlockingStub(nodes.channel(0))
                                .failOver(force),
                        Objects::nonNull);
        await().atMost(PATIENCE).until(membership::isPrimary);
        return membership;
    }

    private Path oldBackup() throws IOException {
        Path backup = folder.resolve("state.backup");
        try (ZipInputStream zip = new ZipInputStream(
                Objects.requireNonNull(getClass().getResourceAsStream("/formats/" + (FLOOR - 1) + "/files.zip")))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (entry.getName().equals("state.backup")) {
                    Files.copy(zip, backup);
                }
            }
        }
        return backup;
    }
}
