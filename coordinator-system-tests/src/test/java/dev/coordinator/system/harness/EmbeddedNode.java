package dev.coordinator.system.harness;

import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.config.ConfigurationLoader;
import dev.coordinator.server.config.NodeConfiguration;
import dev.coordinator.server.node.runtime.CoordinatorNode;
import dev.coordinator.server.node.runtime.ProcessFailStop;
import dev.coordinator.server.raft.DataDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;

/** A cluster of one node in this process. It can only be stopped in order. */
final class EmbeddedNode implements NodeIncarnation {

    private final CoordinatorNode node;
    private final AtomicBoolean alive = new AtomicBoolean(true);

    EmbeddedNode(Path data, NodeAddresses at, String clusterId) throws IOException {
        NodeConfiguration configuration = ConfigurationLoader.development(
                data, at.apiPort(), at.httpPort(), at.raftPort(), at.dnsPort(), clusterId, false);
        if (!DataDirectory.hasData(data)) {
            DataDirectory.bootstrap(
                    data, clusterId, new NodeId(configuration.node().id()));
        }
        node = CoordinatorNode.start(configuration, new ProcessFailStop());
    }

    @Override
    public boolean isAlive() {
        return alive.get();
    }

    @Override
    public void kill() {
        if (alive.getAndSet(false)) {
            node.close();
        }
    }
}
