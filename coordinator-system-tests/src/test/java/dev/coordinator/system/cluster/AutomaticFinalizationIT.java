package dev.coordinator.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.lease.RulesVersion;
import dev.coordinator.server.membership.UpgradePlan;
import dev.coordinator.server.node.CommandRun;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.v1.ClusterUpgradeServiceGrpc;
import dev.coordinator.v1.Finding;
import dev.coordinator.v1.HoldUpgradeRequest;
import dev.coordinator.v1.PendingUpgrade;
import dev.coordinator.v1.Severity;
import dev.coordinator.v1.StatusResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes that were restored from a backup with older rules finish that upgrade without an operator. */
@Tag("operations")
final class AutomaticFinalizationIT {

    private static final int NEW = RulesVersion.latestNumber();
    private static final int OLD = NEW - 1;

    @TempDir
    Path folder;

    @Test
    void theLeaderFinalizesAfterTheWeekOnceTheHoldHasEndedAndAllNodesRespond() throws Exception {
        Path backup = oldBackup();
        NodeCluster cluster = ClusterSpec.nodes(3)
                .restoredFrom(backup, CommandRun.newClusterId(backup))
                .start(folder);
        try {
            StatusResponse fresh = awaitLeaderWith(cluster, upgrade -> upgrade.getFinalizationMs() > 0);
            assertThat(Duration.ofMillis(fresh.getUpgrade().getFinalizationMs() - fresh.getWallTimeMs()))
                    .isCloseTo(UpgradePlan.WAIT, Duration.ofMinutes(5));
            assertThat(cluster.node(0).rest().metric("coordinator_rules_newest_version"))
                    .isEqualTo(NEW);

            await("the file of the last node").until(() -> Files.exists(upgradeFile(cluster, 2)));
            cluster.kill(2);
            hold(cluster, false);
            cluster.killAll();
            for (int node = 0; node < 3; node++) {
                letTheWeekPass(upgradeFile(cluster, node));
            }
            cluster.startMissing();
            await("the hold on the node that was down")
                    .until(() -> cluster.status(2)
                            .filter(status -> status.getUpgrade().getHeld())
                            .isPresent());
            assertThat(awaitLeaderWith(cluster, PendingUpgrade::getHeld).getRulesVersion())
                    .isEqualTo(OLD);

            cluster.kill(2);
            await("the loss of the last node on both others").until(() -> hasLost(cluster, 0) && hasLost(cluster, 1));
            hold(cluster, true);
            assertThat(awaitLeaderWith(cluster, PendingUpgrade::getBlocked).getFindingsList())
                    .filteredOn(finding -> finding.getCheck().equals("versions"))
                    .extracting(Finding::getSeverity)
                    .containsExactly(Severity.SEVERITY_PROBLEM);

            cluster.startMissing();
            await("the newest rules")
                    .until(() -> cluster.status(2)
                            .filter(status -> status.getRulesVersion() == NEW && !status.hasUpgrade())
                            .isPresent());
        } finally {
            cluster.stop();
        }
    }

    /** Whether this node has no recent report of another one. */
    private static boolean hasLost(NodeCluster cluster, int node) {
        return cluster.status(node).stream()
                .flatMap(status -> status.getNodesList().stream()
                        .filter(each -> !each.getNodeId().equals(status.getNodeId())))
                .anyMatch(other -> !other.hasBehind());
    }

    private static StatusResponse awaitLeaderWith(NodeCluster cluster, Predicate<PendingUpgrade> condition) {
        return await("the upgrade on the leader")
                .until(
                        () -> cluster.status(cluster.awaitLeader()),
                        status -> status.filter(own -> condition.test(own.getUpgrade()))
                                .isPresent())
                .orElseThrow();
    }

    private static void hold(NodeCluster cluster, boolean undo) {
        ClusterUpgradeServiceGrpc.newBlockingStub(cluster.channel(0))
                .holdUpgrade(HoldUpgradeRequest.newBuilder().setUndo(undo).build());
    }

    private static Path upgradeFile(NodeCluster cluster, int node) {
        return cluster.node(node).data().resolve("upgrade");
    }

    private static void letTheWeekPass(Path file) throws IOException {
        String lines = DurableFiles.readText(file).orElseThrow();
        DurableFiles.writeText(file, lines.replaceFirst("progress=\\d+", "progress=" + UpgradePlan.WAIT.toSeconds()));
    }

    private Path oldBackup() throws IOException {
        Path backup = folder.resolve("state.backup");
        try (ZipInputStream zip = new ZipInputStream(
                Objects.requireNonNull(getClass().getResourceAsStream("/formats/" + OLD + "/files.zip")))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (entry.getName().equals("state.backup")) {
                    Files.copy(zip, backup);
                }
            }
        }
        return backup;
    }
}
