package dev.coordinator.system.harness;

import dev.coordinator.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Node processes of a cluster, counted from 0: one that starts quickly, or three with a quorum, and those that join.
 */
public final class NodeProcesses {

    private static final String SERVER = Path.of("../deploy/bin/coordinator-server")
            .toAbsolutePath()
            .normalize()
            .toString();

    /** Starts a process whose output goes to a file of this name. */
    public interface Launcher {
        Process launch(String log, String... command) throws IOException;
    }

    private final Path folder;
    private final Launcher launcher;
    private final int count;
    private final String clusterId;
    private final List<Integer> apis = new ArrayList<>();
    private final List<Integer> rafts = new ArrayList<>();
    private final int http = FreePorts.draw();
    private final List<Process> processes = new ArrayList<>();

    private NodeProcesses(Path folder, int count, String clusterId, Launcher launcher) {
        this.folder = folder;
        this.launcher = launcher;
        this.count = count;
        this.clusterId = clusterId;
        for (int node = 0; node < count; node++) {
            apis.add(FreePorts.draw());
            rafts.add(FreePorts.draw());
        }
    }

    /** Starts a new cluster. */
    public static NodeProcesses begin(Path folder, int count, Launcher launcher)
            throws IOException, InterruptedException {
        NodeProcesses nodes = new NodeProcesses(folder, count, "cluster-" + folder.getFileName(), launcher);
        nodes.startAll("bootstrap");
        return nodes;
    }

    /** Starts one that begins with a backup, in a folder of its own. */
    static NodeProcesses restored(Path folder, int count, String clusterId, Path backup, Launcher launcher)
            throws IOException, InterruptedException {
        NodeProcesses nodes = new NodeProcesses(folder, count, clusterId, launcher);
        nodes.startAll("restore", backup.toString());
        return nodes;
    }

    private void startAll(String... beginning) throws IOException, InterruptedException {
        List<Process> commands = new ArrayList<>();
        for (int node = 0; count > 1 && node < count; node++) {
            Files.writeString(configuration(node), text(node));
            commands.add(makeFolder(node, beginning));
        }
        for (int node = 0; node < commands.size(); node++) {
            requireSuccess(node, commands.get(node));
        }
        for (int node = 0; node < count; node++) {
            processes.add(start(node));
        }
    }

    /** Starts another one with an empty folder, to be added, and returns its number. */
    public int startJoining() throws IOException, InterruptedException {
        int node = processes.size();
        apis.add(FreePorts.draw());
        rafts.add(FreePorts.draw());
        Files.writeString(configuration(node), text(node));
        requireSuccess(node, makeFolder(node, "join"));
        processes.add(start(node));
        return node;
    }

    /** Stops one, and starts it with its data at other addresses, which the others don't know yet. */
    public void moveElsewhere(int node) throws IOException, InterruptedException {
        stop(node);
        apis.set(node, FreePorts.draw());
        rafts.set(node, FreePorts.draw());
        Files.writeString(configuration(node), text(node));
        processes.set(node, start(node));
    }

    private Process makeFolder(int node, String... beginning) throws IOException {
        List<String> command = new ArrayList<>(
                List.of(SERVER, beginning[0], "--config", configuration(node).toString()));
        command.addAll(Arrays.asList(beginning).subList(1, beginning.length));
        return launcher.launch(log(node), command.toArray(String[]::new));
    }

    private void requireSuccess(int node, Process command) throws IOException, InterruptedException {
        int status = command.waitFor();
        if (status != 0) {
            throw new IllegalStateException(
                    "status " + status + " of node " + node + ": " + Files.readString(folder.resolve(log(node))));
        }
    }

    private Process start(int node) throws IOException {
        return count > 1
                ? launcher.launch(
                        log(node), SERVER, "--config", configuration(node).toString())
                : launcher.launch(
                        log(node),
                        SERVER,
                        "dev",
                        "--data",
                        data(node).toString(),
                        "--api-port",
                        Integer.toString(apis.get(0)),
                        "--http-port",
                        Integer.toString(http),
                        "--raft-port",
                        Integer.toString(rafts.get(0)));
    }

    /** Nodes that join are configured with themselves alone. */
    private String text(int self) {
        StringBuilder yaml = new StringBuilder();
        yaml.append("node:\n  id: ").append(id(self)).append('\n');
        yaml.append("  data_dir: ").append(data(self)).append('\n');
        yaml.append("cluster:\n  id: ").append(clusterId).append("\n  nodes:\n");
        (self < count ? IntStream.range(0, count) : IntStream.of(self))
                .forEach(node -> yaml.append(
                        "    - {id: %s, raft: \"%s\", api: \"%s\"}%n".formatted(id(node), raft(node), api(node))));
        return yaml.toString();
    }

    public String id(int node) {
        return "n" + node;
    }

    public Path configuration(int node) {
        return folder.resolve("n" + node + ".yaml");
    }

    private Path data(int node) {
        return folder.resolve("data-" + node);
    }

    public static String log(int node) {
        return "node-" + node + ".log";
    }

    String clusterId() {
        return clusterId;
    }

    public String api(int node) {
        return "127.0.0.1:" + apis.get(node);
    }

    /** HTTP address of a cluster of one node. */
    public String http() {
        return "127.0.0.1:" + http;
    }

    public String raft(int node) {
        return "127.0.0.1:" + rafts.get(node);
    }

    /** Endpoints of the initial nodes. */
    public String endpoints() {
        return IntStream.range(0, count).mapToObj(this::api).collect(Collectors.joining(","));
    }

    public void kill(int node) throws InterruptedException {
        processes.get(node).destroyForcibly().waitFor();
    }

    /** Stops it gracefully, and returns its exit status. */
    public int stop(int node) throws InterruptedException {
        processes.get(node).destroy();
        return processes.get(node).waitFor();
    }

    /** Kills all nodes at once, as in a power failure. */
    public void killAll() throws InterruptedException {
        processes.forEach(Process::destroyForcibly);
        for (Process process : processes) {
            process.waitFor();
        }
    }

    public void signal(int node, String name) throws IOException, InterruptedException {
        ClusterFixture.signal(name, processes.get(node).pid());
    }

    /** Starts the initial nodes that don't run. */
    public void startAgain() throws IOException {
        for (int node = 0; node < count; node++) {
            if (!processes.get(node).isAlive()) {
                processes.set(node, start(node));
            }
        }
    }
}
