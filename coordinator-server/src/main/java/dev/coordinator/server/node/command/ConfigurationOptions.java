package dev.coordinator.server.node.command;

import dev.coordinator.server.config.ConfigErrors.ConfigurationException;
import dev.coordinator.server.config.ConfigurationLoader;
import dev.coordinator.server.config.NodeConfiguration;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** Options that name a node's configuration. */
public final class ConfigurationOptions {

    @CommandLine.Option(
            names = "--config",
            paramLabel = "FILE",
            description = "The node's configuration. See deploy/coordinator.example.yaml.")
    private @Nullable Path file;

    @CommandLine.Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "Set one key, instead of the file and the COORDINATOR_* variable. Can be repeated.")
    private List<String> sets = new ArrayList<>();

    public NodeConfiguration load(NodeCommand command) throws ConfigurationException {
        if (file == null) {
            throw command.wrongArguments(
                    "Missing option: --config FILE. For a trial, `coordinator-server dev` needs no configuration.");
        }
        return ConfigurationLoader.load(file, command.environment(), sets);
    }
}
