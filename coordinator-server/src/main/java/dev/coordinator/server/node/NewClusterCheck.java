package dev.coordinator.server.node;

import dev.coordinator.server.config.NodeConfiguration;
import dev.coordinator.server.node.ServerExitStatus.CommandException;
import dev.coordinator.server.raft.ClusterProbe;
import dev.coordinator.server.raft.DataDirectory;
import dev.coordinator.server.raft.RaftNodeConfig;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine;

/** Check that a cluster is new, before a node gets its first data directory. */
final class NewClusterCheck {

    @CommandLine.Option(
            names = "--even-if-others-answer",
            description = "Continue although another service listens at the address of a node.")
    private boolean evenIfOthersAnswer;

    /**
     * Waits until other nodes confirm that this node has never run, or until it has data.
     *
     * @param reporter receives the reason for the wait
     */
    void awaitPermission(NodeConfiguration configuration, Consumer<String> reporter)
            throws IOException, InterruptedException {
        RaftNodeConfig settings = ConfigurationMapper.raft(configuration);
        if (!DataDirectory.hasData(settings.directory())) {
            new ClusterProbe(settings.withTls(NodeTlsContexts.openRaft(configuration)), 0).awaitPermission(reporter);
        }
    }

    /**
     * Does nothing if there is data: the folder is then refused with a better reason.
     *
     * @param firstIndex of the state that the cluster starts with; 0: none
     * @throws CommandException if the cluster runs, and this node may have voted in it
     */
    void requireNew(NodeConfiguration configuration, long firstIndex) throws IOException, InterruptedException {
        RaftNodeConfig settings = ConfigurationMapper.raft(configuration);
        if (DataDirectory.hasData(settings.directory()) || !ClusterProbe.anyNodeListens(settings)) {
            return;
        }
        RaftNodeConfig withTls = settings.withTls(NodeTlsContexts.openRaft(configuration));
        Optional<String> objection = new ClusterProbe(withTls, firstIndex).findReasonNotToBootstrap(evenIfOthersAnswer);
        if (objection.isPresent()) {
            throw new CommandException(ServerExitStatus.DATA_REFUSED, objection.get());
        }
    }
}
