package dev.coordinator.system.harness;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.coordinator.testing.InstalledTools;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Host of a test: namespaces for network and mounts, with nothing but loopback at first. They have no name, so they end
 * with their processes.
 */
public final class NetworkNamespace implements AutoCloseable {

    private final Path logs;
    private final Process holder;
    private final List<Process> programs = new ArrayList<>();

    private NetworkNamespace(Path logs, Process holder) {
        this.logs = logs;
        this.holder = holder;
    }

    /** Skips the test unless this user may create namespaces. */
    public static void requireRight() throws IOException, InterruptedException {
        InstalledTools.require("ip");
        InstalledTools.require("nsenter");
        String unshare = InstalledTools.require("unshare").toString();
        assumeTrue(
                new ProcessBuilder(unshare, "--net", "--mount", "true").start().waitFor() == 0,
                "only root may create namespaces");
    }

    /** Creates a host whose programs write their output to files in {@code logs}. */
    public static NetworkNamespace create(Path logs) throws IOException, InterruptedException {
        Process holder = new ProcessBuilder("unshare", "--net", "--mount", "sh", "-c", "echo; exec cat").start();
        assertThat(holder.getInputStream().read()).isEqualTo('\n');
        NetworkNamespace host = new NetworkNamespace(Files.createDirectories(logs), holder);
        host.run("ip link set lo up");
        return host;
    }

    /** Connects two hosts by a link, which is {@code eth0} on both. */
    public void connect(NetworkNamespace other) throws IOException, InterruptedException {
        run("ip link add eth0 up type veth peer name eth0 netns " + other.holder.pid());
        other.run("ip link set eth0 up");
    }

    /** Whether a device has this IPv4 address. Starts no process, so it may be asked often. */
    public boolean hasAddress(String address) {
        try {
            return Files.readString(Path.of("/proc/" + holder.pid() + "/net/fib_trie"))
                    .contains("|-- " + address + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Beginning of a command line that runs a program in the network of this host, with the caller's mounts. */
    public List<String> inNetwork() {
        return List.of("nsenter", "--net", "--target", "" + holder.pid());
    }

    /** Runs a script that must succeed, and returns its output. */
    public String run(String script) throws IOException, InterruptedException {
        Process process = enter("timeout", "60", "sh", "-ec", script).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
        assertThat(process.waitFor()).as("%s: %s", script, output).isZero();
        return output;
    }

    /** Starts a program that runs until the host is closed. */
    public void start(String name, String command) throws IOException {
        programs.add(enter("sh", "-c", "exec " + command)
                .redirectOutput(logs.resolve(name + ".log").toFile())
                .start());
    }

    public String output(String name) throws IOException {
        return Files.readString(logs.resolve(name + ".log"));
    }

    private ProcessBuilder enter(String... command) {
        List<String> whole = new ArrayList<>(List.of("nsenter", "--net", "--mount", "--target", "" + holder.pid()));
        whole.addAll(List.of(command));
        ProcessBuilder builder = new ProcessBuilder(whole).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.matches("(?i)COORDINATOR_.*|.*_proxy"));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().merge("PATH", ":/usr/sbin", String::concat);
        return builder;
    }

    @Override
    public void close() {
        programs.add(holder);
        programs.forEach(program -> program.destroyForcibly().onExit().join());
    }
}
