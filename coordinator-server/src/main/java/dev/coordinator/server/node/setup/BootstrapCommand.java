package dev.coordinator.server.node.setup;

import static dev.coordinator.server.node.command.CommandException.refusal;
import static dev.coordinator.server.node.command.CommandException.usage;

import dev.coordinator.common.backup.RestoredClusterId;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.config.NodeConfiguration;
import dev.coordinator.server.node.command.CommandException;
import dev.coordinator.server.node.command.ConfigurationOptions;
import dev.coordinator.server.node.command.NodeCommand;
import dev.coordinator.server.node.command.ServerExitStatus;
import dev.coordinator.server.node.runtime.ConfigurationMapper;
import dev.coordinator.server.node.runtime.NodeTlsContexts;
import dev.coordinator.server.raft.ClusterProbe;
import dev.coordinator.server.raft.DataDirectory;
import dev.coordinator.server.raft.RaftNodeConfig;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine;

/** Creates the data directory of a node of a new cluster. */
@CommandLine.Command(
        name = "bootstrap",
        description = {
            "Create the data directory of one node of a NEW cluster.",
            "",
            "Refuses if there is data, or if the node lost its data while its cluster runs:",
            "it has forgotten its vote and must join as a new voter."
        },
        footer = {
            "",
            "An init container can repeat this at every start:",
            "  coordinator-server bootstrap --if-needed --wait --config FILE"
        })
public final class BootstrapCommand extends NodeCommand {

    @CommandLine.Mixin
    private ConfigurationOptions configuration = new ConfigurationOptions();

    @CommandLine.Option(names = "--if-needed", description = "Do nothing if this node already has its data directory.")
    private boolean ifNeeded;

    @CommandLine.Option(
            names = "--wait",
            description = {
                "For automatic starts: wait until the other nodes confirm that this node has never run.",
                "Nodes that are stopped can't object, so of 3 nodes both others must respond, of 5 nodes 3.",
                "The cluster may replace one that has lost all data. So its epochs begin at the clock,",
                "and no pool gets a primary until the cluster is one TTL of that pool old."
            })
    private boolean wait;

    @CommandLine.Mixin
    private NewClusterCheck check = new NewClusterCheck();

    @Override
    public Integer call() throws Exception {
        NodeConfiguration loaded = configuration.load(this);
        if (wait) {
            check.awaitPermission(loaded, err()::println, time());
        }
        createData(loaded, ifNeeded, wait, check, out(), time());
        return ServerExitStatus.OK;
    }

    /**
     * @param ifNeeded whether it is no error that this node already has its data directory
     * @param isAutomatic see {@link DataDirectory#bootstrapAutomatically}
     */
    static void createData(
            NodeConfiguration loaded,
            boolean ifNeeded,
            boolean isAutomatic,
            NewClusterCheck check,
            PrintWriter out,
            Time time)
            throws IOException, InterruptedException {
        String node = loaded.node().id();
        if (ifNeeded
                && DataDirectory.belongsTo(
                        loaded.node().dataDir(), loaded.cluster().id(), new NodeId(node))) {
            out.printf(
                    "Node %s of cluster %s already has its data directory: %s%n",
                    node, loaded.cluster().id(), loaded.node().dataDir());
            return;
        }
        if (RestoredClusterId.parse(loaded.cluster().id()).isPresent()) {
            throw usage("cluster.id: " + loaded.cluster().id() + " belongs to a restored cluster. Use this instead:"
                    + " coordinator-server restore --config FILE BACKUP, or configure --restore BACKUP");
        }
        check.requireNew(loaded, 0, time);
        NodeUser user = NodeUser.ofDataDirectory(loaded.node().dataDir());
        if (isAutomatic) {
            DataDirectory.bootstrapAutomatically(
                    loaded.node().dataDir(), loaded.cluster().id(), new NodeId(node));
        } else {
            DataDirectory.bootstrap(loaded.node().dataDir(), loaded.cluster().id(), new NodeId(node));
        }
        out.printf(
                "Created the data directory of node %s of cluster %s: %s%n",
                node, loaded.cluster().id(), loaded.node().dataDir());
        user.ownNewDataDirectory(loaded.node().dataDir(), out);
    }

    /** Check that a cluster is new, before a node gets its first data directory. */
    static final class NewClusterCheck {

        @CommandLine.Option(
                names = "--even-if-others-answer",
                description = "Continue although another service listens at the address of a node.")
        private boolean evenIfOthersAnswer;

        /**
         * Waits until other nodes confirm that this node has never run, or until it has data.
         *
         * @param reporter receives the reason for the wait
         */
        void awaitPermission(NodeConfiguration configuration, Consumer<String> reporter, Time time)
                throws IOException, InterruptedException {
            if (!DataDirectory.hasData(configuration.node().dataDir())) {
                RaftNodeConfig settings =
                        ConfigurationMapper.raft(configuration, NodeTlsContexts.openRaft(configuration, time));
                new ClusterProbe(settings, 0, time).awaitPermission(reporter);
            }
        }

        /**
         * Does nothing if there is data: the data directory is then refused with a better reason.
         *
         * @param firstIndex of the state that the cluster starts with; 0: none
         * @throws CommandException if the cluster runs, and this node may have voted in it
         */
        void requireNew(NodeConfiguration configuration, long firstIndex, Time time)
                throws IOException, InterruptedException {
            RaftNodeConfig settings = ConfigurationMapper.raft(configuration);
            if (DataDirectory.hasData(settings.directory()) || !ClusterProbe.anyNodeListens(settings)) {
                return;
            }
            RaftNodeConfig withTls =
                    ConfigurationMapper.raft(configuration, NodeTlsContexts.openRaft(configuration, time));
            Optional<String> objection =
                    new ClusterProbe(withTls, firstIndex, time).findReasonNotToBootstrap(evenIfOthersAnswer);
            if (objection.isPresent()) {
                throw refusal(objection.get());
            }
        }
    }
}
