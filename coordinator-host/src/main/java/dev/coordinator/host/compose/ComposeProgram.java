package dev.coordinator.host.compose;

import dev.coordinator.host.service.ContainerEngine;
import dev.coordinator.host.service.ErrorCauses;
import dev.coordinator.host.service.HostCommands;
import dev.coordinator.host.service.UnsafeServiceException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Compose, called in the folder of one project. */
final class ComposeProgram {

    /** Compose 2 writes the name in escaped quotes. */
    private static final Pattern UNSET_VARIABLE = Pattern.compile("The [\\\\\"]*(\\w+)[\\\\\"]* variable is not set");

    private final Path folder;
    private final HostCommands commands;
    private volatile List<String> words = List.of();

    ComposeProgram(Path folder, HostCommands commands) {
        this.folder = folder;
        this.commands = commands;
    }

    List<String> command(String... arguments) throws IOException {
        return Stream.of(List.of("env", "--chdir=" + folder, "PWD=" + folder), words(), List.of(arguments))
                .flatMap(List::stream)
                .toList();
    }

    /** Returns a {@link #command} that reads these files. */
    static List<String> withFiles(String files, List<String> command) {
        return Stream.concat(Stream.of("env", "COMPOSE_FILE=" + files), command.stream())
                .toList();
    }

    /** Debian 12 has only Compose 1, which is a program of its own. */
    List<String> words() throws IOException {
        if (words.isEmpty()) {
            try {
                commands.run(ContainerEngine.DOCKER.command("compose", "version"));
                words = ContainerEngine.DOCKER.command("compose");
            } catch (HostCommands.CommandFailedException noPlugin) {
                words = List.of(
                        "env",
                        "DOCKER_HOST=unix:///run/docker.sock",
                        commands.find("docker-compose")
                                .orElseThrow(() ->
                                        new UnsafeServiceException("This host has no Docker Compose", "Install it")));
            }
        }
        return words;
    }

    /** Whether it is known to be Docker's plugin, and so not Compose 1. */
    boolean isPlugin() {
        try {
            return words().equals(ContainerEngine.DOCKER.command("compose"));
        } catch (IOException noCompose) {
            return false;
        }
    }

    /**
     * Reads the project.
     *
     * @throws UnsafeServiceException if Compose rejects it
     */
    ComposeConfig config(ProjectFolder files, List<String> options) throws IOException {
        List<String> command = new ArrayList<>(command());
        command.addAll(options);
        command.add("config");
        try {
            return new ComposeConfig(commands.run(command), files);
        } catch (HostCommands.CommandFailedException failure) {
            if (failure.wasKilled()) {
                throw failure;
            }
            throw new UnsafeServiceException(
                    "Compose can't read the project " + folder + ErrorCauses.causeIn(failure.errors())
                            + "; 'docker compose config' shows the reason",
                    failure);
        }
    }

    /** The variables that the project uses, and that have neither a value nor a default. Compose only warns of them. */
    List<String> unsetVariables() throws IOException {
        List<String> command = new ArrayList<>(List.of("sh", "-c", "exec \"$@\" 2>&1", "sh"));
        command.addAll(command("config", "-q"));
        try {
            return UNSET_VARIABLE
                    .matcher(commands.run(command))
                    .results()
                    .map(match -> match.group(1))
                    .distinct()
                    .sorted()
                    .toList();
        } catch (HostCommands.CommandFailedException outdatedOverride) {
            return List.of();
        }
    }
}
