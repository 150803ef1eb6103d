package dev.coordinator.system.faults;

import dev.coordinator.system.harness.InstalledRelease;
import dev.coordinator.system.harness.NodeCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Process of {@code coordctl agent} on the host of one {@link RecordingClient}. */
final class HostAgent {

    private final Path directory;
    private final Path sockets;
    private final ProcessBuilder builder;
    private Process process;

    /**
     * Starts the agent.
     *
     * @param wrapper beginning of its command line
     */
    HostAgent(String name, List<String> wrapper, Path release, Path folder, NodeCluster nodes, Optional<Path> authority)
            throws IOException {
        directory = Files.createDirectory(folder.resolve(name));
        // Agent and client run in the folder, whose own path may be too long for the address of a socket.
        sockets = Path.of("/proc/self/cwd", name);
        List<String> command = new ArrayList<>(wrapper);
        command.addAll(
                List.of(InstalledRelease.scriptsOf(release).resolve("coordctl").toString(), "agent"));
        command.addAll(List.of("--endpoints", String.join(",", nodes.endpoints()), "--sockets", sockets.toString()));
        builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        folder.resolve(name + ".log").toFile()));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        authority.ifPresent(file -> builder.environment().put("COORDCTL_CA", file.toString()));
        process = builder.start();
    }

    void awaitStart() {
        Threads.waitFor("the sockets in " + directory, () -> Files.exists(directory.resolve("http.sock")));
    }

    /** For a client that runs in the folder of the run. */
    String endpoint(String socket) {
        return "unix:" + sockets.resolve(socket);
    }

    ProcessHandle handle() {
        return process.toHandle();
    }

    void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    void startAgain() throws IOException {
        process = builder.start();
    }
}
