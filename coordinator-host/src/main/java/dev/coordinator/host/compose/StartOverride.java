package dev.coordinator.host.compose;

import dev.coordinator.host.service.HostCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Compose file in {@code /run} for one {@code up} of coordctl. Compose reads it after the operator's files. It puts the services
 * behind the gate that those files leave outside, and keeps Compose from asking a registry for an image that the host has.
 */
final class StartOverride implements AutoCloseable {

    private final Path file;
    private final Path variablesFile;

    /** The value of {@code COMPOSE_FILE}; empty if the project needs no such file, or can't get one. */
    private final Optional<String> files;

    /** @param withLocalImage the services that must use the image that the host has */
    StartOverride(Path folder, String slice, ComposeConfig config, Collection<String> withLocalImage)
            throws IOException {
        this.file = folder.resolve("start.yaml");
        this.variablesFile = folder.resolve("start.env");
        List<String> outside = config.servicesOutside(slice);
        Set<String> services = new TreeSet<>(outside);
        services.addAll(withLocalImage);
        this.files = services.isEmpty() ? Optional.empty() : config.folder().filesWith(file);
        Files.deleteIfExists(variablesFile); // A coordctl that was killed has left it.
        if (files.isPresent()) {
            StringBuilder text = new StringBuilder("services:\n");
            for (String service : services) {
                text.append("  \"" + service + "\":\n    cgroup_parent: " + slice + "\n");
                text.append(withLocalImage.contains(service) ? "    pull_policy: if_not_present\n" : "");
            }
            Files.createDirectories(folder);
            Files.writeString(file, text);
        }
    }

    /** Returns a command of Compose that reads it. */
    List<String> applyTo(List<String> command) {
        return files.map(value -> ComposeProgram.withFiles(value, command)).orElse(command);
    }

    /** Lets the unit of the project read it. The unit may be from any release, so that needs a drop-in. */
    void applyTo(Path dropIn, HostCommands commands) throws IOException {
        if (files.isEmpty()) {
            return;
        }
        Files.writeString(variablesFile, "COMPOSE_FILE=\"" + files.get() + "\"\n");
        String text = "# Written by coordctl. The file exists only during a start.\n[Service]\nEnvironmentFile=-"
                + variablesFile + "\n";
        if (Files.exists(dropIn) && Files.readString(dropIn).equals(text)) {
            return;
        }
        Files.createDirectories(dropIn.resolveSibling(""));
        Files.writeString(dropIn, text);
        try {
            commands.run("systemctl", "daemon-reload");
        } catch (IOException notLoaded) {
            Files.delete(dropIn);
            throw notLoaded;
        }
    }

    /** The stop must not read it, because it may name a service that has been removed by then. */
    @Override
    public void close() throws IOException {
        Files.deleteIfExists(variablesFile);
        Files.deleteIfExists(file);
    }
}
