package dev.coordinator.server.node.setup;

import dev.coordinator.server.config.ConfigurationText;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * What {@code install} will do on a machine.
 *
 * @param replacesRules false if the operator has edited the access rules. The new ones are then only offered
 * @param callers how the callers change, for people
 */
record InstallPlan(NodeStep step, boolean replacesRules, List<String> callers, List<String> warnings) {

    /** What happens to the node's configuration and data. */
    sealed interface NodeStep {}

    /**
     * Writes a configuration, and creates the data directory unless it was moved here.
     *
     * @param nodes with which the node starts, as {@code ID=HOST:PORT,...}
     * @param joins whether the node enters a running cluster
     * @param clusterId empty: that of the present configuration
     */
    record CreateNode(String nodes, boolean joins, Optional<String> clusterId) implements NodeStep {}

    /**
     * Replaces the certificates and access rules of a node that keeps its data.
     *
     * @param text its configuration afterwards
     * @param restoredFrom the backup of a repeated {@code --restore}, from which the data must have come
     */
    record UpdateNode(
            ConfigurationText text, boolean changesConfiguration, boolean needsRestart, Optional<Path> restoredFrom)
            implements NodeStep {}
}
