package dev.coordinator.server.node.setup;

import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.config.NodeConfiguration;
import dev.coordinator.server.node.command.ConfigurationOptions;
import dev.coordinator.server.node.command.NodeCommand;
import dev.coordinator.server.node.command.ServerExitStatus;
import dev.coordinator.server.raft.DataDirectory;
import dev.coordinator.server.revision.RevocationStore;
import java.io.IOException;
import java.io.PrintWriter;
import java.security.SecureRandom;
import picocli.CommandLine;

/** Creates the data directory of a node that joins a running cluster. */
@CommandLine.Command(
        name = "join",
        description = {
            "Create the data directory of a node that joins a RUNNING cluster.",
            "",
            "Then start the node; it waits until it is added. Refuses if there is data.",
            "Use this too for a node that lost its data: it joins as a new voter."
        },
        footer = {
            "",
            "On the new node, then from anywhere:",
            "  coordinator-server join --config FILE",
            "  coordinator-server --config FILE",
            "  coordctl cluster add n4 --api HOST:PORT --raft HOST:PORT"
        })
public final class JoinCommand extends NodeCommand {

    @CommandLine.Mixin
    private ConfigurationOptions configuration = new ConfigurationOptions();

    @Override
    public Integer call() throws Exception {
        NodeConfiguration loaded = configuration.load(this);
        createData(loaded, out());
        out().println("Start the node, then add it: " + addCommand(loaded));
        return ServerExitStatus.OK;
    }

    static void createData(NodeConfiguration loaded, PrintWriter out) throws IOException {
        String node = loaded.node().id();
        NodeUser user = NodeUser.ofDataDirectory(loaded.node().dataDir());
        DataDirectory.join(
                loaded.node().dataDir(),
                loaded.cluster().id(),
                new NodeId(node),
                StorageId.random(new SecureRandom()),
                RevocationStore.filesToJoin());
        out.printf(
                "Created the data directory of node %s, to join cluster %s: %s%n",
                node, loaded.cluster().id(), loaded.node().dataDir());
        user.ownNewDataDirectory(loaded.node().dataDir(), out);
    }

    /** The command that adds this node to its cluster. */
    static String addCommand(NodeConfiguration loaded) {
        return "coordctl cluster add " + idAndAddresses(loaded);
    }

    /** The command that replaces the voter whose data this node has lost. */
    static String replaceCommand(NodeConfiguration loaded) {
        return "coordctl cluster replace " + loaded.node().id() + " " + idAndAddresses(loaded);
    }

    private static String idAndAddresses(NodeConfiguration loaded) {
        return "%s --api %s --raft %s"
                .formatted(
                        loaded.node().id(), loaded.self().api(), loaded.self().raft());
    }
}
