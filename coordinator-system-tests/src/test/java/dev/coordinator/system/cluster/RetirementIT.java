package dev.coordinator.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.server.node.CommandRun;
import dev.coordinator.server.node.command.ServerExitStatus;
import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.system.harness.Backups;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.system.harness.ServerProcess;
import dev.coordinator.v1.CapLeaseTtlRequest;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.PolicyServiceGrpc;
import dev.coordinator.v1.Role;
import io.grpc.StatusRuntimeException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two of three sites are lost, the third is recovered, and the lost nodes start again. Each node has a certificate for
 * its own address, so the old nodes are strangers to the new cluster.
 */
@Tag("operations")
final class RetirementIT {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int SURVIVOR = 2;
    private static final List<Integer> LOST = List.of(0, 1);

    @TempDir
    Path folder;

    @SuppressWarnings("NullAway.Init") // The test starts it.
    private NodeCluster old;

    private final List<ServerProcess> restored = new ArrayList<>();
    private final AtomicLong seq = new AtomicLong();

    @AfterEach
    void stop() throws InterruptedException {
        old.stop();
        for (ServerProcess process : restored) {
            process.kill();
        }
    }

    @Test
    void oldNodesRetireBeforeARecoveredClusterButIgnoreATestRestore() throws Exception {
        old = ClusterSpec.onHosts(List.of("127.0.0.2", "127.0.0.3", "127.0.0.4"))
                .withRaftTls(new TestAuthority("An authority"))
                .start(Files.createDirectory(folder.resolve("old")));
        old.settings("orders", 500, 2_000);
        PolicyServiceGrpc.newBlockingStub(old.channel(0))
                .capLeaseTtl(
                        CapLeaseTtlRequest.newBuilder().setMaxLeaseTtlMs(2_000).build());
        long oldEpoch = awaitGrant(0, "a").getEpoch();
        Path backup = folder.resolve("nightly.backup");
        Backups.save(old.channel(0), backup);
        old.awaitCaughtUp();
        old.kill(SURVIVOR);

        aTestRestoreAtTheAddressOfANodeStopsNothing(backup);
        ServerProcess recovered = recoverSurvivor();

        assertThat(awaitGrant(SURVIVOR, "b").getEpoch())
                .as("granted after the cap, not after three hours")
                .isGreaterThan(oldEpoch);
        runningNodesRetire();
        assertThat(recovered.output()).contains("event=old-node-running");
        aStartingNodeRetiresBeforeItServes();
    }

    private void aTestRestoreAtTheAddressOfANodeStopsNothing(Path backup) throws Exception {
        ServerProcess test = restoreAlone("test", backup);
        awaitGrant(SURVIVOR, "b");

        // A starting node asks every address of its roster before it serves.
        old.kill(0);
        old.startAgain(0);
        awaitGrant(0, "a");

        assertThat(LOST).allMatch(node -> old.node(node).isAlive());
        test.kill();
    }

    private ServerProcess recoverSurvivor() throws Exception {
        Path file = folder.resolve("survivor.backup");
        CommandRun recover = CommandRun.of(
                "recover",
                "--config=" + old.node(SURVIVOR).configuration(),
                "--even-if-others-answer",
                "--confirm=" + old.clusterId(),
                file.toString());
        assertThat(recover.status()).as(recover.output()).isZero();
        return restoreAlone("recovered", file);
    }

    private void runningNodesRetire() throws Exception {
        for (int node : LOST) {
            await("the end of node " + node)
                    .atMost(PATIENCE)
                    .until(() -> !old.node(node).isAlive());
            assertThat(old.process(node).exitStatus()).isEqualTo(ServerExitStatus.FAIL_STOP);
            assertThat(old.node(node).output()).contains("event=cluster-replaced");
            assertThat(old.node(node).data().resolve("retired"))
                    .content()
                    .contains("was replaced by cluster restored-");
        }
    }

    /** Without its mark, the directory is as it was when the power failed. */
    private void aStartingNodeRetiresBeforeItServes() throws Exception {
        Path mark = old.node(0).data().resolve("retired");
        Files.delete(mark);
        Path output = folder.resolve("start.log");

        int status = ServerProcess.run(
                ServerProcess.THIS_RELEASE, output, "--config=" + old.node(0).configuration());

        assertThat(status).isEqualTo(ServerExitStatus.DATA_REFUSED);
        assertThat(output).content().contains("this node is retired").doesNotContain("event=started");
        assertThat(mark).exists();
    }

    /** Starts a cluster of one node, with the addresses and the certificate of the survivor. */
    private ServerProcess restoreAlone(String name, Path backup) throws Exception {
        List<String> lines =
                new ArrayList<>(Files.readAllLines(old.node(SURVIVOR).configuration()));
        lines.removeIf(line -> line.contains("id: n0") || line.contains("id: n1"));
        Path configuration = Files.writeString(
                old.node(SURVIVOR).configuration().resolveSibling(name + ".yaml"),
                String.join("\n", lines)
                        .replaceFirst(old.clusterId(), CommandRun.newClusterId(backup))
                        .replaceFirst("data_dir: [^,}\\n]+", "data_dir: " + folder.resolve(name)));
        CommandRun restore = CommandRun.of("restore", "--config=" + configuration, backup.toString());
        assertThat(restore.status()).as(restore.output()).isZero();
        ServerProcess process = ServerProcess.start(configuration, folder.resolve(name + ".log"));
        restored.add(process);
        return process;
    }

    private CheckInResponse awaitGrant(int node, String instance) {
        return await("a lease for " + instance)
                .atMost(PATIENCE)
                .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                .until(
                        () -> LeaseServiceGrpc.newBlockingStub(old.channel(node))
                                .checkIn(CheckInRequest.newBuilder()
                                        .setPool("orders")
                                        .setInstanceId(instance)
                                        .setIncarnation(7)
                                        .setSeq(seq.incrementAndGet())
                                        .build()),
                        response -> response.getRole() == Role.ROLE_PRIMARY);
    }
}
