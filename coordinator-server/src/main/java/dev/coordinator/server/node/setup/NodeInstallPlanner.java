package dev.coordinator.server.node.setup;

import dev.coordinator.common.backup.RestoredClusterId;
import dev.coordinator.common.text.NodeFile;
import dev.coordinator.server.config.ConfigurationText;
import dev.coordinator.server.node.command.CommandException;
import dev.coordinator.server.node.setup.InstallFacts.FoundData;
import dev.coordinator.server.node.setup.InstallFacts.InstalledNode;
import dev.coordinator.server.node.setup.InstallPlan.CreateNode;
import dev.coordinator.server.node.setup.InstallPlan.NodeStep;
import dev.coordinator.server.node.setup.InstallPlan.UpdateNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides what {@code install} does with a node file, or refuses it. It reads and writes no file.
 *
 * <p>A token that the file lacks is revoked, unless {@code access.yaml} was edited and the folder has never had that
 * token. {@code --overwrite} installs a file that doesn't descend from the node's revision, but other nodes replace it
 * again if a later revision of the same folder was pushed.
 */
record NodeInstallPlanner(NodeFile file, NodeInstallRequest request, NodeFileSettings settings) {

    /**
     * The command line of {@code install}.
     *
     * @param source the path of the node file
     */
    record NodeInstallRequest(
            Path source, Path config, Optional<Path> backup, boolean join, boolean isNewCluster, boolean overwrite) {

        Path access() {
            return config.resolveSibling("access.yaml");
        }

        /** Where the new access rules go if the operator has edited the installed ones. */
        Path offeredAccess() {
            return config.resolveSibling("access.yaml.from-setup");
        }

        Path ca() {
            return config.resolveSibling("tls").resolve("ca.crt");
        }

        boolean restores() {
            return backup.isPresent();
        }

        boolean isAccessOf(ConfigurationText text) {
            return text.find("api.access").equals(Optional.of(access().toString()));
        }
    }

    /** Comes before the other facts are read, because only a node of {@code install} has them. */
    void requireSameNode(ConfigurationText existing, boolean hasCaFile) throws CommandException {
        String node = existing.find("node.id").orElse("");
        if (!node.equals(file.node())) {
            throw refusal(
                    "this machine is node " + node + ", and " + request.source() + " is the file of " + file.node());
        }
        if (!hasCaFile
                || !existing.find("raft.tls.ca").equals(Optional.of(request.ca().toString()))) {
            throw refusal(request.config() + " was not written by `install`: its raft.tls.ca is not " + request.ca());
        }
    }

    /** @throws CommandException if the file must not be installed */
    InstallPlan plan(InstallFacts facts, Instant now) throws IOException {
        SuccessorChecks checks = new SuccessorChecks(file, request.source(), request.overwrite(), now);
        List<String> warnings = new ArrayList<>();
        NodeStep step;
        if (facts.node().isPresent()) {
            InstalledNode node = facts.node().get();
            checks.requireSuccessorOf(node, facts.data(), facts.rules(), request.restores());
            step = needsNewData(node, facts.data()) ? createAgain(node) : update(node, facts.data(), warnings);
        } else {
            if (!request.restores()) {
                checks.requireSuccessorOfData(facts.data());
            }
            step = create(facts.data());
        }
        // Edited rules are kept, as a package manager keeps an edited configuration.
        boolean replacesRules =
                facts.node().isEmpty() || request.overwrite() || !facts.rules().isEdited();
        if (!replacesRules) {
            warnings.add(
                    "Warning: " + request.access() + " was edited on this machine, and stays as it is. Callers that"
                            + " were added or removed with `coordctl setup` have NOT changed here. Merge "
                            + request.offeredAccess() + " into it, or use --overwrite.");
        }
        warnings.addAll(checks.warnings());
        return new InstallPlan(
                step, replacesRules, replacesRules ? facts.rules().changesTo(file.access()) : List.of(), warnings);
    }

    /** For a new machine. Data that was moved there belongs to a voter, whatever the file says about joining. */
    private CreateNode create(FoundData data) throws IOException {
        settings.requireOwnAddress();
        if (!request.join() && !request.restores() && !data.hasData()) {
            requireNewCluster(data.directory());
        }
        boolean joins = !request.restores() && (request.join() || (file.joins() && !data.hasData()));
        return new CreateNode(startingNodes(), joins, Optional.of(file.clusterId()));
    }

    /**
     * A first node creates the cluster unless one of the other first nodes says that it exists. Those may all have been
     * replaced or moved, and the node would then create a second cluster with the same id, CA and tokens.
     */
    private void requireNewCluster(Path directory) throws CommandException {
        if (!file.joins() && restoreTime(file.clusterId()) > 0) {
            throw refusal(request.source() + " is the file of a restored cluster. Add --restore BACKUP. If that cluster"
                    + " runs already and this node has lost its data, use --join");
        }
        if (settings.hasMoved() && !request.isNewCluster()) {
            throw refusal(file.node() + " has moved, but there is no data in " + directory + ". Copy it from the old"
                    + " machine. If it is lost, use --join. Only if no node has ever been started, use --new-cluster");
        }
        if (!file.joins() && file.hasOtherNodes() && !request.isNewCluster()) {
            throw refusal(file.node() + " is one of the first nodes of a cluster whose nodes have changed since. If it"
                    + " has lost its data, use --join. Only if no node has ever been started, use --new-cluster");
        }
    }

    private boolean needsNewData(InstalledNode node, FoundData data) throws CommandException {
        if (request.restores()) {
            boolean isRepeated = data.hasData() && node.clusterId().equals(file.clusterId());
            if (!isRepeated && node.isRunning()) {
                throw refusal("the node of cluster " + node.clusterId()
                        + " still runs. Stop all nodes of that cluster first");
            }
            return !isRepeated;
        }
        boolean joinsAgain = request.join() && !data.hasData();
        if (isRestoredAfter(node) && !joinsAgain) {
            throw refusal(request.source() + " is the file of the restored cluster " + file.clusterId() + ", and this"
                    + " node belongs to " + node.clusterId() + ". Add --restore BACKUP. If the restored cluster runs"
                    + " already, empty the data directory and use --join");
        }
        return joinsAgain;
    }

    /** For an installed node that is restored, or has lost its data. Only a restore changes its cluster's id. */
    private CreateNode createAgain(InstalledNode node) throws IOException {
        if (node.text().find("api.listen").isEmpty()) {
            settings.requireOwnAddress();
        }
        boolean getsNewId = request.restores() || isRestoredAfter(node);
        return new CreateNode(
                startingNodes(), !request.restores(), getsNewId ? Optional.of(file.clusterId()) : Optional.empty());
    }

    /** The configuration changes only for a new address or site, or if connection files would not work. */
    private UpdateNode update(InstalledNode node, FoundData data, List<String> warnings) throws IOException {
        if (!data.hasData()) {
            throw refusal(
                    "there is no data in " + data.directory() + ". Check the mount. If the data is lost, use --join");
        }
        ConfigurationText text = node.text().copy();
        if (node.access().isEmpty()) {
            enableConnectionFiles(text);
        } else if (!request.isAccessOf(text)) {
            warnings.add(
                    "Warning: api.access is " + node.access().get() + ", so the callers of `coordctl setup` are NOT"
                            + " in force here. They are in " + request.access() + ".");
        }
        boolean needsRestart =
                settings.applyToInstalled(text, node.nodes()) || node.access().isEmpty();
        return new UpdateNode(text, !text.yaml().equals(node.text().yaml()), needsRestart, request.backup());
    }

    /** Connection files need access rules and HTTP, which {@code configure} sets up only on request. */
    private void enableConnectionFiles(ConfigurationText text) throws CommandException {
        if (!request.overwrite()) {
            throw refusal(request.config()
                    + " has no api.access, so no connection file would work. To set it, use --overwrite");
        }
        NodeConfigurator.setAccess(text, request.access());
        if (text.find("http.listen").isEmpty()) {
            settings.setHttp(text);
        }
    }

    private String startingNodes() {
        return request.restores() ? file.currentNodes() : file.cluster();
    }

    /** Whether the file's cluster comes from a later restore than the node's. */
    private boolean isRestoredAfter(InstalledNode node) {
        return restoreTime(file.clusterId()) > restoreTime(node.clusterId());
    }

    /** 0 for a cluster that was not restored. */
    static long restoreTime(String clusterId) {
        return RestoredClusterId.parse(clusterId)
                .map(RestoredClusterId::createdMillis)
                .orElse(0L);
    }

    static CommandException refusal(String message) {
        return CommandException.refusal(message + ". Nothing was changed.");
    }
}
