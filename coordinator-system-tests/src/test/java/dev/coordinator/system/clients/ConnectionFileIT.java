package dev.coordinator.system.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.cli.CliRunner;
import dev.coordinator.client.ConnectionFile;
import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.server.node.CommandRun;
import dev.coordinator.system.harness.ServerProcess;
import dev.coordinator.testing.FreePorts;
import dev.coordinator.time.Time;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Three nodes that {@code setup} and {@code install} have made, and clients that have only their connection file. They
 * use IPv6 if this machine has it.
 */
@Tag("operations")
class ConnectionFileIT {

    private static final List<String> NAMES = List.of("n1", "n2", "n3");
    private static final List<ServerProcess> NODES = new ArrayList<>();

    @TempDir
    private static Path folder;

    @BeforeAll
    static void start() throws IOException {
        String host =
                NetworkInterface.getByInetAddress(InetAddress.getAllByName("::1")[0]) == null ? "127.0.0.1" : "[::1]";
        String addresses = NAMES.stream()
                .map(name -> host + ":" + FreePorts.drawConsecutive(3))
                .collect(Collectors.joining(","));
        setUpAndInstall("--node", addresses, "--app", "orders", "--reader", "monitor");
        for (String name : NAMES) {
            NODES.add(ServerProcess.start(configuration(name), folder.resolve(name + ".log")));
        }
        for (ServerProcess node : NODES) {
            await("the start of a node").until(() -> node.output().contains("event=started"));
        }
        await("the nodes serve").until(() -> coordctl("admin", "pools").status() == 0);
    }

    @AfterAll
    static void stop() throws InterruptedException {
        for (ServerProcess node : NODES) {
            node.kill();
        }
    }

    private static Path configuration(String name) {
        return folder.resolve(name + "/etc/coordinator.yaml");
    }

    private static void setUpAndInstall(String... options) throws IOException {
        CliRunner.Result setup =
                run(Stream.concat(Stream.of("setup", folder.resolve("prod").toString()), Stream.of(options)));
        assertThat(setup.status()).as(setup.err()).isZero();
        for (String name : NAMES) {
            install(name);
        }
    }

    private static void install(String name) throws IOException {
        Path log = folder.resolve("install-" + name + ".log");
        int status = CommandRun.logged(
                log,
                "install",
                folder.resolve("prod/" + name + ".node").toString(),
                "--config=" + configuration(name),
                "--data=" + folder.resolve(name + "/data"));
        assertThat(status).as(Files.readString(log)).isZero();
    }

    private static Path file(String caller) {
        return folder.resolve("prod").resolve(caller + ".connection");
    }

    private static CliRunner.Result coordctl(String caller, String... arguments) {
        return run(Stream.concat(
                Stream.of("--connection", file(caller).toString(), "--timeout", "30s"), Stream.of(arguments)));
    }

    private static CliRunner.Result run(Stream<String> arguments) {
        return new CliRunner().withTime(Time.system()).run(arguments.toArray(String[]::new));
    }

    @Test
    void theJavaClientBecomesPrimary() {
        try (Coordinator coordinator =
                Coordinator.to(ConnectionFile.read(file("orders"))).connect()) {
            Membership membership = coordinator.join(Member.of("orders", "java"));

            await("the client is primary").until(membership::isPrimary);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"PYTHON", "NODE", "GO"})
    void theVariableIsEnoughForTheOtherClients(ExampleClient client) throws Exception {
        ExampleClient.Instance instance = ExampleClient.Instance.start(
                client.command(folder),
                folder.resolve(client + ".log"),
                Map.of(ConnectionFile.VARIABLE, file("orders").toString()),
                List.of("orders/" + client, "a"));
        try {
            await("the client is primary")
                    .untilAsserted(() -> assertThat(instance.output()).contains("primary epoch="));
        } finally {
            instance.kill();
        }
    }

    /** One line, as many secret stores deliver a file. */
    private static String content(String caller) throws IOException {
        return Files.readString(file(caller)).replace('\n', ' ');
    }

    @ParameterizedTest
    @EnumSource(names = {"PYTHON", "NODE", "GO"})
    void theOtherClientsTakeTheContentFromAVariableOrAPipe(ExampleClient client) throws Exception {
        for (String value : List.of("\"$CONTENT\"", "<(echo \"$CONTENT\")")) {
            String pool = "orders/" + client + value.length();
            String script = "exec env " + ConnectionFile.VARIABLE + "=" + value + " \"$@\"";
            ExampleClient.Instance instance = ExampleClient.Instance.start(
                    Stream.concat(Stream.of("bash", "-c", script, "bash"), client.command(folder).stream())
                            .toList(),
                    folder.resolve(client + "-" + value.length() + ".log"),
                    Map.of("CONTENT", content("orders")),
                    List.of(pool, "a"));
            try {
                await("the client is primary")
                        .untilAsserted(() -> assertThat(instance.output()).contains("primary epoch="));
            } finally {
                instance.kill();
            }
        }
    }

    @Test
    void coordctlTakesTheContent() throws IOException {
        CliRunner.Result result = new CliRunner()
                .withTime(Time.system())
                .with(ConnectionFile.VARIABLE, content("admin"))
                .run("pools", "--timeout", "30s");

        assertThat(result.status()).as(result.err()).isZero();
    }

    @Test
    void eachCallerMayDoOnlyWhatItsKindAllows() {
        assertThat(coordctl("admin", "pool", "set", "orders/x", "--failback").status())
                .isZero();
        assertThat(coordctl("monitor", "pool", "orders/x").status()).isZero();

        assertThat(coordctl("monitor", "pause", "orders/x").err()).contains("monitor may not");
        assertThat(coordctl("orders", "pause", "orders/x").err()).contains("orders may not");
        assertThat(coordctl("orders", "check-in", "orders-eu", "a").err()).contains("orders may not");
    }

    @Test
    void theRunningNodeTakesNewCallersAndCertificates() throws IOException {
        long loaded = loadedCertificates();

        setUpAndInstall("--app", "billing", "--renew");

        assertThat(folder.resolve("install-n1.log")).content().contains("The node is running");
        await("the node admits the application")
                .until(() -> coordctl("billing", "pools").status() == 0);
        await("the node has the certificate").until(() -> loadedCertificates() > loaded);
    }

    private static long loadedCertificates() throws IOException {
        return NODES.get(0)
                .output()
                .lines()
                .filter(line -> line.contains("event=certificate-")
                        && line.contains("loaded ")
                        && !line.contains("not-reloaded"))
                .count();
    }
}
