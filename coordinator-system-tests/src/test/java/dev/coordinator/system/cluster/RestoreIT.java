package dev.coordinator.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.lease.RecordDifferences;
import dev.coordinator.lease.RecoveryComparison;
import dev.coordinator.lease.StateSnapshot;
import dev.coordinator.lease.StateSnapshot.InstanceSnapshot;
import dev.coordinator.lease.StateSnapshot.PoolSnapshot;
import dev.coordinator.server.api.backup.Backup;
import dev.coordinator.server.api.backup.BackupFile;
import dev.coordinator.server.node.CommandRun;
import dev.coordinator.system.harness.Backups;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.MixedLoad;
import dev.coordinator.system.harness.NodeCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Comparison of a restored cluster with its backup, instance by instance, on real processes. */
@Tag("operations")
final class RestoreIT {

    private static final Duration PATIENCE = Duration.ofMinutes(3);

    @TempDir
    Path folder;

    private final List<NodeCluster> clusters = new ArrayList<>();

    @AfterEach
    void stop() throws Exception {
        for (NodeCluster cluster : clusters) {
            cluster.stop();
        }
    }

    /**
     * Compares three independent sources: the backup file, the logs of the old nodes, and the state of the new nodes.
     */
    @Test
    void everyRestoredNodeHasTheStateOfTheBackupsEntry() throws Exception {
        NodeCluster old = ClusterSpec.nodes(3).start(Files.createDirectory(folder.resolve("old")));
        clusters.add(old);
        Path file = folder.resolve("state.backup");
        saveUnderLoad(old, file);
        Backup backup = BackupFile.read(file).backup();

        long index = backup.metadata().logIndex();
        stopAt(old, index);
        assertThat(replayed("old", index)).allSatisfy(snapshot -> same(backup.snapshot(), snapshot));

        String clusterId = CommandRun.newClusterId(file);
        NodeCluster fresh =
                ClusterSpec.nodes(3).restoredFrom(file, clusterId).start(Files.createDirectory(folder.resolve("new")));
        clusters.add(fresh);
        List<StateSnapshot> running = running(fresh, index);
        stopAt(fresh, index);

        long drawn = Long.parseLong(clusterId.split("-", -1)[1]);
        List<StateSnapshot> begun = replayed("new", index);
        assertThat(begun).allSatisfy(snapshot -> RecoveryComparison.check(backup.snapshot(), snapshot, drawn));
        assertThat(running)
                .allSatisfy(snapshot -> assertThat(RecordDifferences.between(begun.get(0), snapshot)
                                .keySet())
                        .as("changes since the new cluster began")
                        .allMatch(place -> place.startsWith("time.") || place.equals("newestWallMillis")));
    }

    private static void saveUnderLoad(NodeCluster cluster, Path file) throws Exception {
        MixedLoad load = new MixedLoad(cluster.rawChannel(1));
        try {
            await().atMost(PATIENCE).until(() -> load.answered() > 1_000);
            await().atMost(PATIENCE).untilAsserted(() -> {
                Backups.save(cluster.channel(0), file);
                holdsSomethingOfEveryKind(BackupFile.read(file).backup().snapshot());
            });
            long then = load.answered();
            await().atMost(PATIENCE).until(() -> load.answered() > then + 100);
        } finally {
            load.end();
        }
    }

    /** The comparison needs a state with every kind of value. */
    private static void holdsSomethingOfEveryKind(StateSnapshot snapshot) {
        List<PoolSnapshot> pools = snapshot.pools();
        assertThat(pools).hasSizeGreaterThan(12);
        assertThat(pools)
                .extracting(pool -> pool.leaseState().getClass().getSimpleName())
                .contains("Held", "Deleted");
        assertThat(pools).anyMatch(pool -> pool.pause().isPresent());
        assertThat(pools).anyMatch(pool -> !pool.dualClaims().isEmpty());
        assertThat(pools).anyMatch(pool -> pool.scheduledSwitchover().isPresent());
        assertThat(pools).anyMatch(pool -> pool.lastPrimary().isPresent());
        List<InstanceSnapshot> instances =
                pools.stream().flatMap(pool -> pool.instances().stream()).toList();
        assertThat(instances).hasSizeGreaterThan(50);
        assertThat(instances).anyMatch(instance -> instance.cordon().isPresent());
        assertThat(instances).anyMatch(instance -> instance.eviction().isPresent());
        assertThat(instances).anyMatch(instance -> !instance.superseded().isEmpty());
        assertThat(instances).anyMatch(instance -> !instance.renewalHandle().isNone());
        assertThat(instances).anyMatch(instance -> !instance.attributes().electable());
        assertThat(instances).extracting(instance -> instance.liveness().name()).contains("LIVE", "LEFT");
    }

    private List<StateSnapshot> running(NodeCluster cluster, long index) throws Exception {
        cluster.awaitApplied(index + 1);
        List<StateSnapshot> snapshots = new ArrayList<>();
        for (int node = 0; node < 3; node++) {
            Path file = folder.resolve("running-" + node + ".backup");
            Backups.saveStale(cluster.channel(node), file);
            Backup backup = BackupFile.read(file).backup();
            assertThat(backup.metadata().logIndex()).isGreaterThan(index);
            snapshots.add(backup.snapshot());
        }
        return snapshots;
    }

    private static void stopAt(NodeCluster cluster, long index) throws InterruptedException {
        cluster.awaitApplied(index);
        cluster.killAll();
    }

    private List<StateSnapshot> replayed(String cluster, long index) throws Exception {
        List<StateSnapshot> snapshots = new ArrayList<>();
        for (int node = 0; node < 3; node++) {
            snapshots.add(Backups.replayed(folder.resolve(cluster).resolve("n" + node + ".yaml"), index));
        }
        return snapshots;
    }

    private static void same(StateSnapshot expected, StateSnapshot actual) {
        assertThat(RecordDifferences.between(expected, actual)).isEmpty();
        assertThat(actual).isEqualTo(expected);
    }
}
