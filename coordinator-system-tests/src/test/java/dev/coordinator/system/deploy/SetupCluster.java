package dev.coordinator.system.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.cli.CliRunner;
import dev.coordinator.server.node.CommandRun;
import dev.coordinator.system.harness.ServerProcess;
import dev.coordinator.testing.FreePorts;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Nodes on loopback that are installed as the manual says, from the folder {@code prod}. They are numbered from 1. */
final class SetupCluster {

    private final Path folder;
    private final List<Integer> ports = new ArrayList<>();
    private final Map<Integer, ServerProcess> running = new TreeMap<>();

    SetupCluster(Path folder) {
        this.folder = folder;
    }

    /** Returns when the nodes have a leader. */
    void install(int nodes, String... options) throws IOException {
        Stream.generate(() -> FreePorts.drawConsecutive(3)).limit(nodes).forEach(ports::add);
        String addresses = ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        succeeds(
                run(Stream.concat(Stream.of("setup", file("").toString(), "--node=" + addresses), Stream.of(options))));
        for (int node = 1; node <= nodes; node++) {
            CommandRun run = CommandRun.of(
                    "install",
                    file("n" + node + ".node").toString(),
                    "--config=" + configuration(node),
                    "--data=" + folder.resolve("n" + node + "/data"));
            assertThat(run.status()).as(run.output()).isZero();
        }
        for (int node = 1; node <= nodes; node++) {
            start(node);
        }
        await("a leader").until(() -> call("pools").status() == 0);
    }

    Path file(String name) {
        return folder.resolve("prod").resolve(name);
    }

    int httpPort(int node) {
        return ports.get(node - 1) + 2;
    }

    ServerProcess process(int node) {
        return Objects.requireNonNull(running.get(node));
    }

    void start(int node) throws IOException {
        running.put(node, ServerProcess.start(configuration(node), folder.resolve("n" + node + ".log")));
    }

    void stop() throws InterruptedException {
        for (ServerProcess node : running.values()) {
            node.kill();
        }
    }

    /** Runs {@code coordctl} as the operator. */
    CliRunner.Result call(String... arguments) {
        return callAs("admin", arguments);
    }

    CliRunner.Result callAs(String caller, String... arguments) {
        return run(Stream.concat(Stream.of("--connection=" + file(caller + ".connection")), Stream.of(arguments)));
    }

    static CliRunner.Result run(Stream<String> arguments) {
        return new CliRunner()
                .withTime(Time.system())
                .run(Stream.concat(Stream.of("--timeout=30s"), arguments).toArray(String[]::new));
    }

    static void succeeds(CliRunner.Result result) {
        assertThat(result.status()).as(result.out() + result.err()).isZero();
    }

    private Path configuration(int node) {
        return folder.resolve("n" + node + "/coordinator.yaml");
    }
}
