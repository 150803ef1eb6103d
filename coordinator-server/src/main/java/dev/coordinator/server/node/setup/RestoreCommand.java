package dev.coordinator.server.node.setup;

import dev.coordinator.common.text.DurationText;
import dev.coordinator.lease.StateSnapshot;
import dev.coordinator.lease.TtlCap;
import dev.coordinator.server.api.backup.Backup;
import dev.coordinator.server.api.backup.BackupFile;
import dev.coordinator.server.config.LoggingSetup;
import dev.coordinator.server.config.NodeConfiguration;
import dev.coordinator.server.config.NodeConfiguration.ClusterNode;
import dev.coordinator.server.node.command.ConfigurationOptions;
import dev.coordinator.server.node.command.NodeCommand;
import dev.coordinator.server.node.command.ServerExitStatus;
import dev.coordinator.server.node.runtime.ConfigurationMapper;
import dev.coordinator.server.node.setup.BootstrapCommand.NewClusterCheck;
import dev.coordinator.server.node.setup.RecoverCommand.ClusterIdConfirmation;
import dev.coordinator.server.node.setup.RecoveredRoster.BackupSummaryText;
import dev.coordinator.server.node.setup.Restore.RestoreOptions;
import dev.coordinator.server.raft.InitialSnapshot;
import dev.coordinator.server.replication.codec.SnapshotCodec;
import dev.coordinator.server.revision.RevocationStore;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine;

/** Creates the data directory of a node of a restored cluster. */
@CommandLine.Command(
        name = "restore",
        description = {
            "Create the data directory of one node of a NEW cluster from a backup.",
            "",
            "Run it on every node before any of them starts, with the cluster.id that",
            "`coordinator-server new-cluster-id --restore BACKUP` printed. Refuses if there is",
            "data, or if the id was created for another file. Epochs continue above all old",
            "ones. Nothing is granted for the backup's cap of the TTL, or for 3 h without",
            "one, because instances may still hold leases that the backup doesn't contain."
        },
        footer = {
            "",
            "  coordinator-server new-cluster-id --restore monday.backup",
            "  coordinator-server restore --config n1.yaml monday.backup"
        })
public final class RestoreCommand extends NodeCommand {

    @CommandLine.Mixin
    private ConfigurationOptions configuration = new ConfigurationOptions();

    @CommandLine.Parameters(paramLabel = "BACKUP", description = "The file, the same for every node.")
    private Path file = Path.of("");

    @CommandLine.Mixin
    private RestoreOptions options = new RestoreOptions();

    @CommandLine.Mixin
    private NewClusterCheck check = new NewClusterCheck();

    @CommandLine.Mixin
    private ClusterIdConfirmation clusterIdConfirmation = new ClusterIdConfirmation();

    @Override
    public Integer call() throws Exception {
        NodeConfiguration loaded = configuration.load(this);
        LoggingSetup.apply(loaded.log());
        createData(loaded, file, options, "", check, clusterIdConfirmation, out(), time());
        return ServerExitStatus.OK;
    }

    /** @param folderRules the access rules of the folder of {@code coordctl setup}; empty for a restore without it */
    static void createData(
            NodeConfiguration loaded,
            Path file,
            RestoreOptions options,
            String folderRules,
            NewClusterCheck check,
            ClusterIdConfirmation clusterIdConfirmation,
            PrintWriter out,
            Time time)
            throws IOException, InterruptedException {
        String clusterId = loaded.cluster().id();
        Restore restore = Restore.resume(clusterId, BackupFile.read(file), options, time.millis());
        StateSnapshot state = restore.state();
        restore.clockWarning().ifPresent(out::println);
        Restore.epochWarning(state.lastEpoch(), time.millis()).ifPresent(out::println);
        if (options.unsafeNow()) {
            out.println("With --unsafe-now, leases are granted as soon as the new cluster runs. If an");
            out.println("instance of the old cluster still holds a lease, two instances act as primary.");
            clusterIdConfirmation.require(clusterId, out);
        }
        long index = restore.stored().backup().metadata().logIndex();
        check.requireNew(loaded, index, time);
        NodeUser user = NodeUser.ofDataDirectory(loaded.node().dataDir());
        Optional<String> replaced = restore.replacedClusterId(folderRules);
        new InitialSnapshot(index, to -> SnapshotCodec.write(state, to))
                .bootstrap(
                        ConfigurationMapper.raft(loaded),
                        replaced,
                        RevocationStore.filesToRestore(restore.stored().backup().tokens()));
        printResult(out, loaded, restore, state, replaced);
        user.ownNewDataDirectory(loaded.node().dataDir(), out);
    }

    private static void printResult(
            PrintWriter out,
            NodeConfiguration loaded,
            Restore restore,
            StateSnapshot state,
            Optional<String> replaced) {
        Backup backup = restore.stored().backup();
        String self = loaded.node().id();
        out.printf(
                "Created the data directory of node %s of cluster %s: %s%n",
                self, loaded.cluster().id(), loaded.node().dataDir());
        out.printf(
                "It starts with entry %d of cluster %s: %s.%n",
                backup.metadata().logIndex(), backup.metadata().clusterId(), BackupSummaryText.contents(backup));
        out.printf("The next epoch is %d.%n", state.lastEpoch() + 1);
        out.println(
                restore.options().unsafeNow()
                        ? "Leases are granted at once."
                        : "Nothing is granted for "
                                + DurationText.atMost(state.quietUntil().millisSince(state.time()))
                                + " after the cluster has its first leader.");
        if (!restore.options().unsafeNow() && state.policy().ttlCap().confirmedMillis() < TtlCap.NONE.millis()) {
            out.println("That wait relies on the backup's cap of the TTL. If a pool has had a longer TTL");
            out.println("since, start the nodes only when all leases of the old cluster have ended.");
        }
        replaced.ifPresent(old -> out.printf("Nodes of cluster %s that reach this node will retire.%n", old));
        String others = loaded.cluster().nodes().stream()
                .map(ClusterNode::id)
                .filter(id -> !id.equals(self))
                .collect(Collectors.joining(", "));
        if (!others.isEmpty()) {
            out.printf("Restore the other nodes from the same file before you start them: %s.%n", others);
        }
    }
}
