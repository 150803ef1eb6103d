package dev.coordinator.server.node.setup;

import static dev.coordinator.server.node.command.CommandException.refusal;
import static dev.coordinator.server.node.command.CommandException.usage;

import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.common.text.WallTimeText;
import dev.coordinator.server.api.backup.Backup;
import dev.coordinator.server.api.backup.Backup.BackupMetadata;
import dev.coordinator.server.api.backup.BackupFile;
import dev.coordinator.server.cluster.ClusterMember;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.config.LoggingSetup;
import dev.coordinator.server.config.NodeConfiguration;
import dev.coordinator.server.node.command.CommandException;
import dev.coordinator.server.node.command.ConfigurationOptions;
import dev.coordinator.server.node.command.NodeCommand;
import dev.coordinator.server.node.command.ServerExitStatus;
import dev.coordinator.server.node.command.ServerVersion;
import dev.coordinator.server.node.runtime.ConfigurationMapper;
import dev.coordinator.server.node.setup.RecoveredRoster.BackupSummaryText;
import dev.coordinator.server.raft.OfflineLogReader;
import dev.coordinator.server.replication.LogReplayer;
import dev.coordinator.server.revision.RevocationStore;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.Charset;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** Writes the state of a survivor of a lost quorum to a backup, from which a new cluster can start. */
@CommandLine.Command(
        name = "recover",
        description = {
            "Save this node's state to a backup, after most nodes were PERMANENTLY LOST.",
            "The node must be stopped; its data is retired. Start a new cluster from the",
            "backup.",
            "",
            "Confirmed decisions may be lost. You see which, and must confirm. If more than",
            "half of the nodes can start again, start them instead: then nothing is lost."
        },
        footer = {
            "",
            "  coordinator-server recover --config n2.yaml /safe/place/n2.backup",
            "  coordinator-server recover --config n2.yaml --look"
        })
public final class RecoverCommand extends NodeCommand {

    private static final int MAX_CONNECT_MILLIS = 1_000;

    @CommandLine.Mixin
    private ConfigurationOptions configuration = new ConfigurationOptions();

    @CommandLine.Parameters(
            paramLabel = "BACKUP",
            arity = "0..1",
            description = "The file to write. It must not exist.")
    private Path file = Path.of("");

    @CommandLine.Option(
            names = "--look",
            description = "Only show this node's state, to choose between several survivors.")
    private boolean look;

    @CommandLine.Option(
            names = "--even-without-vote",
            description = "Continue although this node was removed or had no vote yet.")
    private boolean evenWithoutVote;

    @CommandLine.Option(
            names = "--even-if-others-answer",
            description = "Continue although something answers at the address of another node.")
    private boolean evenIfOthersAnswer;

    @CommandLine.Mixin
    private ClusterIdConfirmation clusterIdConfirmation = new ClusterIdConfirmation();

    @Override
    public Integer call() throws Exception {
        NodeConfiguration loaded = configuration.load(this);
        LoggingSetup.apply(loaded.log());
        requireTarget();
        PrintWriter out = out();
        NodeUser user = NodeUser.ofDataDirectory(loaded.node().dataDir());
        try (OfflineLogReader log = OfflineLogReader.open(ConfigurationMapper.raft(loaded))) {
            Survivor survivor = read(log, loaded);
            user.own(loaded.node().dataDir());
            Backup backup = survivor.backup();
            printState(out, loaded, survivor);
            if (!look) {
                requireVote(survivor.nodes());
                requireNoRunningNode(survivor.nodes());
                printWarning(out, loaded);
                clusterIdConfirmation.require(loaded.cluster().id(), out);
                BackupFile.write(file, backup);
                log.retire(
                        "its state was saved to the backup " + file.toAbsolutePath()
                                + ". If no new cluster starts from it, remove the file 'retired' to use the data directory again");
                user.own(loaded.node().dataDir());
                printNextSteps(out);
            }
        }
        return ServerExitStatus.OK;
    }

    private void requireTarget() throws IOException {
        if (look != file.toString().isEmpty()) {
            throw wrongArguments("Name the BACKUP file, or use --look to write none.");
        }
        if (file.toString().equals("-")) {
            throw wrongArguments(
                    "BACKUP must be a file, not standard output: it has to be on a disk before the data is retired.");
        }
        if (!look && Files.exists(file)) {
            throw new FileAlreadyExistsException(file.toString());
        }
        Path folder =
                look ? null : DurableFiles.regularTarget(file).toAbsolutePath().getParent();
        if (!look && (folder == null || !Files.isDirectory(folder))) {
            throw new NoSuchFileException(String.valueOf(folder));
        }
    }

    /** State and nodes as the survivor has them. */
    private record Survivor(Backup backup, RecoveredRoster nodes, long lastWallMillis) {}

    private void requireVote(RecoveredRoster nodes) throws CommandException {
        Optional<String> withoutVote = nodes.withoutVote();
        if (withoutVote.isPresent() && !evenWithoutVote) {
            throw refusal(withoutVote.get()
                    + ". It may lack all later decisions. Use a survivor that votes, or the last backup."
                    + " If there is neither, use --even-without-vote");
        }
    }

    /** If other nodes run, they may have a majority, and a new cluster would be a second one. */
    private void requireNoRunningNode(RecoveredRoster nodes) throws CommandException {
        List<ClusterMember> answering = evenIfOthersAnswer
                ? List.of()
                : nodes.others().stream().filter(RecoverCommand::answers).toList();
        if (!answering.isEmpty()) {
            throw refusal(answering.stream()
                            .map(clusterMember -> "node " + clusterMember.id() + " answers at " + clusterMember.raft())
                            .collect(Collectors.joining(", "))
                    + ". If the cluster runs there, don't create a second one: check coordctl cluster status,"
                    + " and start this node. Otherwise stop what answers; if it is another service, use"
                    + " --even-if-others-answer");
        }
    }

    private static boolean answers(ClusterMember clusterMember) {
        try (Socket socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(
                            clusterMember.raft().host(), clusterMember.raft().port()),
                    MAX_CONNECT_MILLIS);
            return true;
        } catch (IOException silent) {
            return false;
        }
    }

    private Survivor read(OfflineLogReader log, NodeConfiguration loaded) throws IOException {
        LogReplayer logReplayer = new LogReplayer();
        OfflineLogReader.LogEnd logEnd = log.replay(logReplayer, Long.MAX_VALUE);
        if (logEnd.index() == 0) {
            throw refusal(loaded.node().dataDir() + " is empty: this node has no state");
        }
        BackupMetadata backupMetadata = new BackupMetadata(
                loaded.cluster().id(),
                new NodeId(loaded.node().id()),
                BackupMetadata.BackupOrigin.SURVIVOR,
                logEnd.index(),
                logEnd.term(),
                time().millis(),
                ServerVersion.current());
        RecoveredRoster nodes = new RecoveredRoster(
                new NodeId(loaded.node().id()),
                log.storageId(),
                logReplayer.nodes(),
                ConfigurationMapper.roster(loaded),
                logEnd.voters());
        return new Survivor(
                new Backup(
                        backupMetadata,
                        logReplayer.snapshot(),
                        RevocationStore.open(loaded).forBackup()),
                nodes,
                logReplayer.lastWallMillis());
    }

    private void printState(PrintWriter out, NodeConfiguration loaded, Survivor survivor) {
        Backup backup = survivor.backup();
        long newest = survivor.lastWallMillis();
        out.printf(
                "Node %s of cluster %s:%n", loaded.node().id(), loaded.cluster().id());
        out.printf(
                "  its log ends with entry %d of term %d%n    of %s, %s this machine's clock%n",
                backup.metadata().logIndex(),
                backup.metadata().term(),
                WallTimeText.of(newest),
                BackupSummaryText.distance(newest, time().millis()));
        out.printf("  it holds %s%n", BackupSummaryText.contents(backup));
        survivor.nodes().lines().forEach(out::println);
        survivor.nodes().withoutVote().ifPresent(why -> {
            out.println();
            out.println("WARNING: " + why + ".");
            out.println("It may lack all later decisions. Use a survivor that votes, or the last backup,");
            out.println("if there is one.");
        });
    }

    private static void printWarning(PrintWriter out, NodeConfiguration loaded) {
        out.println();
        out.println("Possibly lost: every decision that the other nodes made without this one:");
        out.println("grants, releases, settings, pools. The last entries here may never have been");
        out.println("committed.");
        out.println("Not lost: epochs only rise, and the new cluster grants nothing while an old");
        out.println("lease may still be valid.");
        out.println();
        out.println("- If more than half of the nodes can start with their disks, start them");
        out.println("  instead.");
        out.println("- Of several survivors, use the one with the highest term, then with the");
        out.println("  highest entry: recover --look shows them.");
        out.println("- The lost nodes must never start again. Together they would still be");
        out.println("  cluster " + loaded.cluster().id() + ",");
        out.println("  and grant leases beside the new one. They retire when they find a node of the");
        out.println("  new cluster at this node's raft address, so keep that address.");
        out.println("- This is no drill: nodes that are only cut off retire in the same way.");
        out.println("- This node's data directory will be retired and can't be used again.");
        out.println();
    }

    private void printNextSteps(PrintWriter out) {
        out.println("Written: " + file);
        out.println("The data directory is retired. Start a new cluster. If this one was installed");
        out.println("with `coordctl setup`, copy the backup to the machine with its folder. There,");
        out.println("this prints the steps: coordctl setup DIR --restore " + file.getFileName());
        out.println("For a cluster that you have configured yourself:");
        out.println("  1. Once: coordinator-server new-cluster-id --restore " + file);
        out.println("  2. In every node's configuration: this cluster.id, the cluster.nodes, and an");
        out.println("     empty node.data_dir.");
        out.println("  3. On each node: coordinator-server restore --config FILE " + file);
        out.println("  4. On each node: coordinator-server --config FILE");
    }

    /** Confirmation of a dangerous step by typing the cluster id. */
    static final class ClusterIdConfirmation {

        @CommandLine.Option(
                names = "--confirm",
                paramLabel = "CLUSTER_ID",
                description = "The cluster id, instead of typing it. For scripts.")
        private @Nullable String confirmedId;

        /** @throws CommandException unless {@code clusterId} was given or is typed */
        void require(String clusterId, PrintWriter out) throws IOException {
            String given = confirmedId;
            if (given == null) {
                out.print("Type " + clusterId + " to continue: ");
                out.flush();
                given = new BufferedReader(new InputStreamReader(System.in, Charset.defaultCharset())).readLine();
            }
            if (given == null || !given.strip().equals(clusterId)) {
                throw usage("Nothing was changed. To confirm, type the cluster id or use --confirm " + clusterId);
            }
        }
    }
}
