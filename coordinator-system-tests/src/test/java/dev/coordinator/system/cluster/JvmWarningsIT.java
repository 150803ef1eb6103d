package dev.coordinator.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.token.ClientToken;
import dev.coordinator.server.auth.TestTokenIssuer;
import dev.coordinator.server.dns.Dig;
import dev.coordinator.server.node.CommandRun;
import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.system.harness.Backups;
import dev.coordinator.system.harness.ClusterFixture;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.system.harness.ServerProcess;
import dev.coordinator.system.harness.TestNode;
import dev.coordinator.testing.FreePorts;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.LeaseServiceGrpc.LeaseServiceBlockingStub;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes and coordctl don't use the memory access of {@code sun.misc.Unsafe}, and Java prints no warning about them. */
@Tag("operations")
final class JvmWarningsIT {

    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    /** The first two begin the warnings of Java. The others are in the stack trace of a denied access. */
    private static final String[] COMPLAINTS = {"WARNING:", "VM warning", "sun.misc.Unsafe", "UnsupportedOperation"};

    @TempDir
    Path folder;

    /** Denial alone would not do: some libraries try Unsafe first, which by default is a warning. */
    @ParameterizedTest
    @ValueSource(strings = {"--sun-misc-unsafe-memory-access=deny", ""})
    void clusterWorksWithTlsPeersSnapshotsDnsAndTokens(String option) throws Exception {
        TestTokenIssuer issuer = new TestTokenIssuer("key");
        Instant inAnHour = Instant.now().plus(Duration.ofHours(1));
        Path backup = backupWithAPool();
        NodeCluster nodes = ClusterSpec.nodes(1)
                .restoredFrom(backup, CommandRun.newClusterId(backup))
                .withJavaOptions(option)
                .withTls(new TestAuthority("An authority"))
                .withDns()
                .withAccessRules(
                        "jwt: [{issuer: '%s', audience: %s, keys: '%s'}]"
                                .formatted(
                                        TestTokenIssuer.NAME,
                                        TestTokenIssuer.AUDIENCE,
                                        issuer.writeTo(folder.resolve("keys.json"))),
                        "grants:",
                        "  - {to: [anyone], may: [read], pools: ['*']}",
                        "  - {to: [ops], may: [administer, check_in], pools: ['*'], instances: ['*']}")
                .start(folder);
        try {
            // The log of a restored cluster begins with a snapshot, which a new node must fetch.
            int second = nodes.startJoining();
            String token = issuer.signed(TestTokenIssuer.about("ops", inAnHour));
            Map<String, String> client = Map.of(
                    "COORDCTL_JAVA_OPTS",
                    option,
                    "COORDCTL_ENDPOINTS",
                    nodes.api(0),
                    "COORDCTL_CA",
                    folder.resolve("ca.crt").toString(),
                    "COORDCTL_TOKEN",
                    token);

            coordctl(client, "cluster", "add", "n1", "--api", nodes.api(second), "--raft", nodes.raft(second));

            LeaseServiceBlockingStub leases = LeaseServiceGrpc.newBlockingStub(nodes.channel(second))
                    .withInterceptors(ClientToken.from(() -> token).interceptor());
            CheckInRequest checkIn = CheckInRequest.newBuilder()
                    .setPool("billing")
                    .setInstanceId("b")
                    .setAddress("10.0.0.8:80")
                    .setFencingAudience("ledger")
                    .build();
            assertThat(leases.checkIn(checkIn).getEpoch())
                    .as("a restored pool waits")
                    .isZero();
            coordctl(client, "failover", "billing", "--unsafe-now", "--yes", "--no-wait");
            await().atMost(ClusterFixture.PATIENCE)
                    .until(() ->
                            !leases.checkIn(checkIn).getSignedFencingToken().isEmpty());

            TestNode joined = nodes.node(second);
            assertThat(joined.data().resolve("snapshot")).isDirectoryContaining("glob:**/snapshot_*");
            assertThat(Dig.resolve(joined.addresses().dnsPort(), "billing.primary.coordinator.internal", "A")
                            .get())
                    .isEqualTo("10.0.0.8");
            for (int node : List.of(second, 0)) {
                nodes.process(node).stop();
                assertThat(nodes.node(node).output()).contains("event=stopped").doesNotContain(COMPLAINTS);
            }
        } finally {
            nodes.stop();
        }
    }

    @Test
    void jarsNeedNoOptions() throws Exception {
        int apiPort = FreePorts.draw();
        Path log = folder.resolve("node.log");
        Process node = ClusterFixture.withCleanEnvironment(
                        Map.of(),
                        JAVA,
                        "-jar",
                        builtJar("coordinator-server/target/dist/lib", "coordinator-server-*.jar"),
                        "dev",
                        "--data=" + folder.resolve("data"),
                        "--api-port=" + apiPort,
                        "--http-port=" + FreePorts.draw(),
                        "--raft-port=" + FreePorts.draw())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            await().atMost(ClusterFixture.PATIENCE)
                    .until(() -> Files.readString(log).contains("event=started"));

            String output = run(
                    Map.of("COORDCTL_ENDPOINTS", "127.0.0.1:" + apiPort),
                    List.of(JAVA, "-jar", builtJar("coordinator-cli/target", "coordctl.jar")),
                    "check-in",
                    "billing",
                    "a");

            assertThat(output).contains("primary");
            assertThat(Files.readString(log)).doesNotContain(COMPLAINTS);
        } finally {
            node.destroyForcibly().waitFor();
        }
    }

    private Path backupWithAPool() throws Exception {
        Path backup = folder.resolve("state.backup");
        try (TestNode node = ClusterSpec.embedded("origin").startOne(Files.createDirectory(folder.resolve("origin")))) {
            node.rest().send("POST", "/v1/pools/billing/instances/a:checkIn", "{}");
            node.rest().send("POST", "/v1/pools/billing/instances/a:leave", "{}");
            Backups.save(node.channel(), backup);
        }
        return backup;
    }

    private String coordctl(Map<String, String> environment, String... arguments) throws Exception {
        return run(environment, List.of(ClusterFixture.BIN.resolve("coordctl").toString()), arguments);
    }

    /** Runs a command of coordctl that must succeed without a complaint, and returns all its output. */
    private String run(Map<String, String> environment, List<String> program, String... arguments) throws Exception {
        Path file = folder.resolve("coordctl.out");
        String[] command = Stream.of(program, List.of("--timeout", "60s"), List.of(arguments))
                .flatMap(List::stream)
                .toArray(String[]::new);
        Process process = ClusterFixture.withCleanEnvironment(environment, command)
                .redirectErrorStream(true)
                .redirectOutput(file.toFile())
                .start();
        if (!process.waitFor(ClusterFixture.PATIENCE.multipliedBy(2))) {
            process.destroyForcibly().waitFor();
        }
        String output = Files.readString(file);
        assertThat(process.exitValue()).as(output).isZero();
        assertThat(output).doesNotContain(COMPLAINTS);
        return output;
    }

    private static String builtJar(String directory, String glob) throws IOException {
        try (DirectoryStream<Path> jars =
                Files.newDirectoryStream(ServerProcess.THIS_RELEASE.resolve(directory), glob)) {
            return jars.iterator().next().toString();
        }
    }
}
