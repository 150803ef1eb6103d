package dev.coordinator.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.hash.Hashing;
import dev.coordinator.client.tls.ClientTls;
import dev.coordinator.server.node.CommandRun;
import dev.coordinator.server.node.command.ServerExitStatus;
import dev.coordinator.server.tls.CertificateRoles;
import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.system.harness.RetryingCalls;
import dev.coordinator.system.harness.ServerProcess;
import dev.coordinator.testing.FreePorts;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.ClusterServiceGrpc;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.ListNodeChangesRequest;
import dev.coordinator.v1.ListVerificationKeysRequest;
import dev.coordinator.v1.Role;
import dev.coordinator.v1.StatusRequest;
import dev.coordinator.v1.StatusResponse;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x509.GeneralName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One cluster with TLS, which {@code configure} sets up. It loses a disk, and gets new addresses. */
@Tag("operations")
final class ReconfigureIT {

    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final int OLD = 0;
    private static final int NEW = 6;

    @TempDir
    Path folder;

    /** Each node has two ports in a row: first the old ones, then the new ones. */
    private final int firstPort = FreePorts.drawConsecutive(12);

    private final TestAuthority authority = new TestAuthority("An authority");
    private final List<ServerProcess> processes = new ArrayList<>();
    private final List<ManagedChannel> channels = new ArrayList<>();

    @AfterEach
    void stop() throws InterruptedException {
        channels.forEach(ManagedChannel::shutdownNow);
        channels.clear();
        for (ServerProcess process : processes) {
            process.kill();
        }
        processes.clear();
    }

    @Test
    void theClusterKeepsItsIdAndItsLeases() throws Exception {
        String id = createWithTheIdOfTheFirstRelease();
        start(OLD);
        long epoch = checkIn("a", 1).getEpoch();
        assertThat(epoch).isPositive();
        awaitAddresses(OLD);
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> cluster(0)
                                .listVerificationKeys(ListVerificationKeysRequest.getDefaultInstance())
                                .getKeysCount()
                        == 3);

        lostDiskIsRefused(id);
        copyIsNotReaddressedWhileTheClusterRuns();
        copyOnAnotherHostIsNotReaddressedEither();

        stop();
        for (int node = 0; node < 3; node++) {
            assertThat(configure(node, "n" + node, NEW, "--overwrite").out()).contains("readdress");
        }
        start(NEW, 1);
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(status(0).getFindingsList())
                        .anyMatch(finding -> finding.getRemedy().contains("readdress")));
        assertThat(readdress("n0").err()).contains("another process uses the data directory");
        stop();

        for (String node : List.of("n0", "n1", "n2", "n0")) {
            assertThat(readdress(node).out()).contains("Node n2 moves from " + api(2, OLD));
        }
        start(NEW);
        awaitAddresses(NEW);

        assertThat(status(2).getClusterId()).isEqualTo(id);
        assertThat(checkIn("b", 1).getRole()).isEqualTo(Role.ROLE_STANDBY);
        assertThat(checkIn("a", 2).getEpoch()).isEqualTo(epoch);
        await().atMost(PATIENCE).untilAsserted(() -> {
            assertThat(cluster(0)
                            .listNodeChanges(ListNodeChangesRequest.getDefaultInstance())
                            .getChangesCount())
                    .isEqualTo(3);
            for (int node = 0; node < 3; node++) {
                assertThat(Files.readString(folder.resolve("n" + node + "/data/roster")))
                        .doesNotContain(api(0, OLD), api(1, OLD), api(2, OLD));
                assertThat(folder.resolve("n" + node + "/data/addresses")).doesNotExist();
            }
        });
    }

    /** That release used the bytes of ca.crt, here with CRLF. */
    private String createWithTheIdOfTheFirstRelease() throws IOException {
        Path file = authority.writeTo(Files.createDirectory(folder.resolve("pki")), "ca.crt");
        String saved = Files.readString(file).replace("\n", "\r\n") + nodes(OLD).replace(',', '\n') + "\n";
        String id = Hashing.sha256()
                .hashString(saved, StandardCharsets.UTF_8)
                .toString()
                .substring(0, 32);
        for (int node = 0; node < 3; node++) {
            authority.node("n" + node).writeTo(folder.resolve("pki"), "n" + node);
            CommandRun run =
                    configure(node, "n" + node, OLD, "--data", folder + "/n" + node + "/data", "--cluster-id", id);
            assertThat(run.status()).as(run.err()).isZero();
        }
        authority
                .leaf("ops")
                .names(GeneralName.uniformResourceIdentifier, "urn:coordinator:client:ops")
                .writeTo(folder, "ops");
        return id;
    }

    private void lostDiskIsRefused(String id) {
        CommandRun again = configure(2, "empty", OLD, "--data", folder + "/empty/data");
        assertThat(again.status()).isEqualTo(ServerExitStatus.DATA_REFUSED);
        assertThat(again.err()).contains("cluster " + id + " is running", "Replace a node");

        CommandRun otherList = CommandRun.of(
                "configure",
                "--node",
                "n2",
                "--tls",
                folder + "/pki",
                "--config",
                folder + "/empty/node.yaml",
                "--data",
                folder + "/empty/data",
                "--cluster",
                nodes(OLD) + ",n3=" + api(0, NEW));
        assertThat(otherList.status()).isEqualTo(ServerExitStatus.DATA_REFUSED);
        assertThat(otherList.err()).contains("nodes of another cluster");
        assertThat(folder.resolve("empty/data")).doesNotExist();
    }

    private void copyIsNotReaddressedWhileTheClusterRuns() throws IOException {
        Path copy = Files.createDirectories(folder.resolve("copy/data"));
        await().atMost(PATIENCE).until(() -> Files.exists(folder.resolve("n0/data/roster")));
        for (String name : List.of("identity", "roster")) {
            Files.copy(folder.resolve("n0/data").resolve(name), copy.resolve(name));
        }
        assertThat(configure(0, "copy", NEW, "--data", copy.toString()).status())
                .isZero();

        CommandRun run = readdress("copy");

        assertThat(run.status()).isEqualTo(ServerExitStatus.DATA_REFUSED);
        assertThat(run.err()).contains("node n0 still runs at");
        assertThat(copy.resolve("addresses")).doesNotExist();
    }

    /** The running nodes reject its certificate, so they don't tell it who they are. */
    private void copyOnAnotherHostIsNotReaddressedEither() throws IOException {
        authority
                .leaf("n0")
                .names(GeneralName.iPAddress, "127.0.0.2")
                .names(GeneralName.uniformResourceIdentifier, CertificateRoles.RAFT_PEER)
                .writeTo(folder.resolve("copy/tls"), "n0");
        Files.writeString(config("copy"), Files.readString(config("copy")).replace("127.0.0.1", "127.0.0.2"));

        CommandRun run = readdress("copy");

        assertThat(run.status()).as(run.err()).isEqualTo(ServerExitStatus.DATA_REFUSED);
        assertThat(run.err()).contains("Never run a node and a copy of it");
        assertThat(folder.resolve("copy/data/addresses")).doesNotExist();
    }

    private CommandRun configure(int node, String machine, int addresses, String... more) {
        Stream<String> options = Stream.of(
                "configure",
                "--node",
                "n" + node,
                "--cluster",
                nodes(addresses),
                "--tls",
                folder + "/pki",
                "--config",
                config(machine).toString());
        return CommandRun.of(Stream.concat(options, Stream.of(more)).toArray(String[]::new));
    }

    private CommandRun readdress(String machine) {
        return CommandRun.of("readdress", "--config", config(machine).toString());
    }

    private Path config(String machine) {
        return folder.resolve(machine).resolve("node.yaml");
    }

    private String nodes(int addresses) {
        return IntStream.range(0, 3)
                .mapToObj(node -> "n" + node + "=" + api(node, addresses))
                .collect(Collectors.joining(","));
    }

    private String api(int node, int addresses) {
        return "127.0.0.1:" + (firstPort + addresses + 2 * node);
    }

    private void start(int addresses) throws IOException {
        start(addresses, 3);
    }

    private void start(int addresses, int count) throws IOException {
        ClientTls tls = ClientTls.trusting(folder.resolve("pki/ca.crt"))
                .showing(folder.resolve("ops.crt"), folder.resolve("ops.key"));
        for (int node = 0; node < count; node++) {
            processes.add(ServerProcess.start(config("n" + node), folder.resolve("n" + node + ".log")));
            channels.add(Grpc.newChannelBuilder(api(node, addresses), tls.credentials())
                    .build());
        }
    }

    /** Waits until all nodes follow a leader, and have stored a roster. */
    private void awaitAddresses(int addresses) {
        await().atMost(PATIENCE).ignoreExceptions().untilAsserted(() -> {
            for (int node = 0; node < 3; node++) {
                assertThat(status(node).getLeaderId()).isNotEmpty();
                assertThat(status(node).getNodes(node).getApiAddress()).isEqualTo(api(node, addresses));
                assertThat(folder.resolve("n" + node + "/data/roster")).exists();
            }
        });
    }

    private ClusterServiceGrpc.ClusterServiceBlockingStub cluster(int node) {
        return ClusterServiceGrpc.newBlockingStub(RetryingCalls.on(channels.get(node)));
    }

    private StatusResponse status(int node) {
        return cluster(node).status(StatusRequest.getDefaultInstance());
    }

    private CheckInResponse checkIn(String instance, long seq) {
        CheckInRequest request = CheckInRequest.newBuilder()
                .setPool("orders")
                .setInstanceId(instance)
                .setIncarnation(1)
                .setSeq(seq)
                .build();
        return LeaseServiceGrpc.newBlockingStub(RetryingCalls.on(channels.get(0)))
                .checkIn(request);
    }
}
