package dev.coordinator.server.node.setup;

import dev.coordinator.common.text.RevisionHistory;
import dev.coordinator.common.text.RevokedTokens;
import dev.coordinator.server.config.ConfigurationText;
import dev.coordinator.server.config.NodeConfiguration.ClusterNode;
import dev.coordinator.server.raft.DataDirectory;
import dev.coordinator.server.revision.InstalledAccessRules;
import dev.coordinator.server.revision.ManagedFiles;
import dev.coordinator.server.revision.RevocationStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * What {@code install} finds on a machine.
 *
 * @param node empty on a new machine, and if only the package's trial node has run there
 * @param data the data directory of that node, or else the one that a new node would get
 */
record InstallFacts(Optional<InstalledNode> node, FoundData data, InstalledAccessRules rules) {

    /**
     * A node that {@code install} has configured.
     *
     * @param access its {@code api.access}
     * @param authorities the certificates of its CAs
     */
    record InstalledNode(
            ConfigurationText text,
            String clusterId,
            List<ClusterNode> nodes,
            Optional<Path> access,
            PemText authorities,
            PemText certificate,
            boolean isRunning) {}

    /** @param name of the file, for messages */
    record PemText(String name, String text) {}

    /**
     * A data directory, which may be empty or missing.
     *
     * @param pushed the history of the last revision that was pushed to its node
     */
    record FoundData(Path directory, boolean hasData, RevokedTokens revoked, RevisionHistory pushed) {

        static FoundData read(Path directory) throws IOException {
            return new FoundData(
                    directory,
                    DataDirectory.hasData(directory),
                    RevocationStore.read(directory).tokens(),
                    ManagedFiles.pushedHistory(directory));
        }
    }
}
