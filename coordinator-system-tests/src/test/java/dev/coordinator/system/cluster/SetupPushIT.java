package dev.coordinator.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.cli.CliRunner;
import dev.coordinator.cli.certs.AccessTokens;
import dev.coordinator.client.ConnectionFile;
import dev.coordinator.client.Endpoint;
import dev.coordinator.client.internal.GrpcChannels;
import dev.coordinator.server.config.ConfigurationLoader;
import dev.coordinator.server.node.CommandRun;
import dev.coordinator.server.revision.RevocationStore;
import dev.coordinator.system.harness.ServerProcess;
import dev.coordinator.testing.FreePorts;
import dev.coordinator.time.Time;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.StatusRequest;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three nodes of {@code coordctl setup} that are changed while they run. They use IPv6 if this machine has it.
 *
 * <p>The tests share these nodes and their folder, and each continues with the state that the previous one has left.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("operations")
class SetupPushIT {

    private static final List<String> NODES = List.of("n1", "n2", "n3");

    @TempDir
    private static Path folder;

    private final Map<String, String> addresses = new TreeMap<>();
    private final Map<String, ServerProcess> running = new TreeMap<>();

    @AfterAll
    void stop() throws InterruptedException {
        for (ServerProcess node : running.values()) {
            node.kill();
        }
    }

    @BeforeAll
    void installAndStartTheNodes() throws Exception {
        for (String node : NODES) {
            addresses.put(node, freeAddress());
        }
        succeeds(setup("prod", "--node", String.join(",", addresses.values()), "--app", "orders"));
        for (String node : NODES) {
            install("prod", node, "--data=" + folder.resolve(node + "/data"));
        }
        for (String node : NODES) {
            start(node);
        }
        copy("prod", "stale");
        NODES.forEach(node -> await(node + " admits the token").until(() -> admits(node, "stale/orders")));
        await("the nodes have a leader").until(() -> call("prod/admin", "pools").status() == 0);
    }

    @Test
    @Order(1)
    void tokensAreReplacedWithoutAQuorum() throws Exception {
        running.get("n2").kill();
        running.get("n3").kill();

        CliRunner.Result push =
                setup("prod", "--remove=orders,admin", "--app=orders", "--operator=admin", "--renew", "--push");

        assertThat(push.status()).as(push.err()).isEqualTo(4);
        assertThat(push.out())
                .contains("n1  confirmed: new token for admin, new token for orders, new certificate")
                .contains("n3  NOT confirmed: connection refused");
        assertThat(admits("n1", "stale/orders")).isFalse();
        start("n2");
        start("n3");
        NODES.forEach(node -> await(node + " has the new token").until(() -> admits(node, "prod/orders")));
        assertThat(NODES).noneMatch(node -> admits(node, "stale/orders"));
        assertThat(succeeds(setup("prod", "--push")).out()).doesNotContain("new certificate");
        await("the audit log has the push")
                .untilAsserted(() -> assertThat(running.get("n1").output())
                        .containsPattern("call=PushRevision.*new token for orders"));
        assertThat(running.get("n1").output()).doesNotContain("PRIVATE KEY", "coord_");
    }

    @Test
    @Order(2)
    void aStaleCopyOfTheFolderIsRefused() throws IOException {
        assertThat(setup("stale", "--app=billing", "--push").status()).isEqualTo(5);
        copy("prod", "second");
        succeeds(setup("prod", "--reader=monitor", "--push"));

        CliRunner.Result push = setup("second", "--app=billing", "--push");

        assertThat(push.status()).isEqualTo(5);
        assertThat(push.out()).contains("doesn't descend", "Replace this copy of the folder");
        assertThat(NODES).allMatch(node -> admits(node, "prod/monitor"));
    }

    @Test
    @Order(3)
    void aNewNodeOfAStaleCopyGetsTheRulesOfTheCluster() throws Exception {
        String api = freeAddress();
        succeeds(setup("second", "--node=n4=" + api));
        addresses.put("n4", api);
        install("second", "n4", "--data=" + folder.resolve("n4/data"));
        start("n4");
        await("n4 waits to be added")
                .untilAsserted(() -> assertThat(call("second/billing", "--endpoints=" + api, "pools")
                                .err())
                        .contains("accepts no token until it is added"));
        int colon = api.lastIndexOf(':') + 1;
        String raft = api.substring(0, colon) + (Integer.parseInt(api.substring(colon)) + 1);

        succeeds(call("prod/admin", "cluster", "add", "n4", "--api=" + api, "--raft=" + raft));

        await("n4 has the rules of the cluster").until(() -> admits("n4", "prod/monitor"));
        assertThat(admits("n4", "second/billing")).isFalse();
        succeeds(call("prod/admin", "cluster", "remove", "n4", "--yes"));
        running.get("n4").kill();
        addresses.remove("n4");
    }

    @Test
    @Order(4)
    void nodesThatWereForgottenAreReported() throws IOException {
        succeeds(setup("prod", "--remove=monitor", "--reader=monitor"));
        install("prod", "n1", "--data=" + folder.resolve("n1/data"));
        await("n1 has the new token").until(() -> admits("n1", "prod/monitor"));

        assertThat(call("prod/admin", "doctor").out())
                .contains("different access rules", "n1: revision 4", "n2, n3: revision 3", "setup DIR --push");

        copy("prod", "third");
        succeeds(setup("third", "--reader=other"));
        install("third", "n1", "--overwrite");
        assertThat(setup("prod", "--push").err()).contains("n1 refused", "n2, n3 would accept it", "--overwrite");
        install("prod", "n1", "--overwrite");
    }

    @Test
    @Order(5)
    void theCaIsReplacedInThreeSteps() throws IOException {
        succeeds(setup("prod", "--replace-ca=prepare"));
        assertThat(setup("prod", "--replace-ca=switch", "--push").err()).contains("the previous step: n1, n2, n3");
        succeeds(setup("prod", "--push"));
        copy("prod", "both");

        // As if a first attempt was interrupted when it had only put the new CA first.
        Files.createDirectory(folder.resolve("prod/pki/previous-ca"));
        Path cas = folder.resolve("prod/pki/ca.crt");
        Files.writeString(cas, Files.readString(folder.resolve("prod/pki/next-ca/ca.crt")) + Files.readString(cas));
        succeeds(setup("prod", "--replace-ca=switch", "--push"));
        succeeds(setup("prod", "--replace-ca=finish", "--push"));

        assertThat(NODES).allMatch(node -> admits(node, "both/orders") && admits(node, "prod/orders"));
        assertThat(admits("n1", "second/orders")).as("with only the old CA").isFalse();
        succeeds(call("prod/admin", "pool", "set", "orders", "--failback"));
    }

    @Test
    @Order(6)
    void aLostFolderIsRebuilt() throws IOException {
        String id = Files.readString(folder.resolve("prod/n1.node")).replaceAll("(?s).*cluster_id: \"(\\w+).*", "$1");
        for (String node : NODES) {
            copy(node + "/tls", "rebuilt/pki");
        }
        Files.copy(folder.resolve("prod/orders.connection"), folder.resolve("rebuilt/orders.connection"));
        String nodes = String.join(",", addresses.values());
        succeeds(setup(
                "rebuilt",
                "--rebuild",
                "--cluster-id=" + id,
                "--node=" + nodes,
                "--app=orders",
                "--replace-ca=prepare"));
        for (String node : NODES) {
            install("rebuilt", node, "--overwrite");
        }
        NODES.forEach(node -> await(node + " has the new folder's files").until(() -> admits(node, "rebuilt/admin")));
        assertThat(NODES).allMatch(node -> admits(node, "prod/orders"));

        succeeds(setup("rebuilt", "--replace-ca=switch", "--push"));

        assertThat(NODES).allMatch(node -> admits(node, "rebuilt/orders"));
    }

    /** The nodes of a rebuilt folder can only join, but those of a restored cluster must all have the backup. */
    @Test
    @Order(7)
    void aRestoredClusterStartsOnlyWithItsBackup() throws Exception {
        Path backup = folder.resolve("monday.backup");
        succeeds(setup("rebuilt", "--backup=nightly", "--push"));
        succeeds(call("rebuilt/nightly", "backup", "save", backup.toString(), "--max-age=1ms"));
        assertThat(call("rebuilt/nightly", "pools").err()).contains("read");
        assertThat(call("rebuilt/admin", "doctor").out()).contains("the last backup was saved", "one is due every");
        stop();
        succeeds(setup("rebuilt", "--restore=" + backup));
        Files.delete(folder.resolve("n1/coordinator.yaml"));
        String data = "--data=" + folder.resolve("n1/new-data");

        assertThat(tryInstall("rebuilt", "n1", data).err()).contains("Add --restore BACKUP");
        install("rebuilt", "n2", "--restore=" + backup);
        install("rebuilt", "n2", "--restore=" + backup);
        String leaked = ConnectionFile.read(folder.resolve("stale/orders.connection"))
                .token()
                .get();
        Path restored = ConfigurationLoader.load(folder.resolve("n2/coordinator.yaml"), Map.of(), List.of())
                .node()
                .dataDir();
        assertThat(RevocationStore.read(restored).tokens().ids()).contains(AccessTokens.id(leaked));
        assertThat(tryInstall("rebuilt", "n2", "--restore=" + backup + ".other").status())
                .isNotZero();
        assertThat(restored.resolve("replaces")).as("old nodes retire").exists();
    }

    @Test
    @Order(8)
    void aDrillRetiresNoNodeEvenAtItsAddress() {
        Path backup = folder.resolve("monday.backup");
        succeeds(setup("drill", "--node=" + addresses.get("n1"), "--restore=" + backup));

        CommandRun run = CommandRun.of(
                "install",
                folder.resolve("drill/n1.node").toString(),
                "--restore=" + backup,
                "--config=" + folder.resolve("drill/n1.yaml"),
                "--data=" + folder.resolve("drill/data"));

        assertThat(run.status()).as(run.output()).isZero();
        assertThat(run.output()).contains("Nothing is granted for 10m").doesNotContain("retire");
        assertThat(folder.resolve("drill/data/replaces")).doesNotExist();
    }

    private static String freeAddress() throws IOException {
        boolean hasIpv6 = NetworkInterface.getByInetAddress(InetAddress.getAllByName("::1")[0]) != null;
        return (hasIpv6 ? "[::1]" : "127.0.0.1") + ":" + FreePorts.drawConsecutive(3);
    }

    private void install(String from, String node, String option) {
        CommandRun run = tryInstall(from, node, option);
        assertThat(run.status()).as(run.output()).isZero();
    }

    private CommandRun tryInstall(String from, String node, String option) {
        return CommandRun.of(
                "install",
                folder.resolve(from).resolve(node + ".node").toString(),
                "--config=" + folder.resolve(node + "/coordinator.yaml"),
                option);
    }

    private void start(String node) throws IOException {
        running.put(
                node, ServerProcess.start(folder.resolve(node + "/coordinator.yaml"), folder.resolve(node + ".log")));
    }

    private void copy(String from, String to) throws IOException {
        Files.createDirectories(folder.resolve(to));
        try (Stream<Path> files = Files.list(folder.resolve(from))) {
            for (Path file : files.toList()) {
                String name = "/" + file.getFileName();
                if (Files.isDirectory(file)) {
                    copy(from + name, to + name);
                } else {
                    Files.copy(file, folder.resolve(to + name), StandardCopyOption.REPLACE_EXISTING);
                }
            }
        }
    }

    /** Asks only this node, which needs no leader for it. */
    private boolean admits(String node, String caller) {
        ConnectionFile file = ConnectionFile.read(folder.resolve(caller + ".connection"));
        ManagedChannel channel = GrpcChannels.builder(
                        Endpoint.parse(addresses.get(node)),
                        file.tls()::credentials,
                        Optional.of(file.token().interceptor()))
                .build();
        try {
            return ClusterServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(30, TimeUnit.SECONDS)
                    .status(StatusRequest.getDefaultInstance())
                    .getNodeId()
                    .equals(node);
        } catch (StatusRuntimeException refused) {
            return false;
        } finally {
            channel.shutdownNow();
        }
    }

    private CliRunner.Result setup(String name, String... options) {
        return run(Stream.concat(Stream.of("setup", folder.resolve(name).toString()), Stream.of(options)));
    }

    private CliRunner.Result call(String caller, String... arguments) {
        return run(Stream.concat(
                Stream.of("--connection=" + folder.resolve(caller + ".connection")), Stream.of(arguments)));
    }

    private static CliRunner.Result run(Stream<String> arguments) {
        return new CliRunner()
                .withTime(Time.system())
                .run(Stream.concat(Stream.of("--timeout=30s"), arguments).toArray(String[]::new));
    }

    private static CliRunner.Result succeeds(CliRunner.Result result) {
        assertThat(result.status()).as(result.out() + result.err()).isZero();
        return result;
    }
}
