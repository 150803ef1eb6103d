package dev.coordinator.host.service;

import com.google.common.io.MoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Drop-ins that keep systemd from stopping the slices of containers at a shutdown. It would first send TERM to all processes in them.
 * The packages have the same drop-ins.
 */
public final class SliceDropIns {

    private static final String PARENT = "coordinator.slice";

    /** The second is for each slice whose name has this prefix. */
    private static final List<String> SLICES = List.of(PARENT, "coordinator-.slice");

    private static final String TEXT = """
            # At a shutdown, only their engine or their guard stops the containers.
            [Unit]
            DefaultDependencies=no
            """;

    private final Path root;
    private final HostCommands commands;
    private boolean areLoaded;

    public SliceDropIns(Path root, HostCommands commands) {
        this.root = root;
        this.commands = commands;
    }

    /** Writes them into {@code /run}, unless systemd has loaded them. */
    public synchronized void provide() throws IOException {
        if (!areLoaded
                && !UnitProperties.of(commands, PARENT, "DefaultDependencies").is("DefaultDependencies", "no")) {
            write();
        }
        areLoaded = true;
    }

    private void write() throws IOException {
        for (String slice : SLICES) {
            Path file = root.resolve("run/systemd/system/" + slice + ".d/coordctl-shutdown.conf");
            MoreFiles.createParentDirectories(file);
            Files.writeString(file, TEXT);
        }
        commands.run("systemctl", "daemon-reload");
    }
}
