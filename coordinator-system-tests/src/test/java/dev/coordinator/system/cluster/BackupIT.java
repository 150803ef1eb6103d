package dev.coordinator.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.server.api.backup.BackupFile;
import dev.coordinator.server.config.ConfigurationLoader;
import dev.coordinator.server.node.CommandRun;
import dev.coordinator.server.node.command.ServerExitStatus;
import dev.coordinator.system.harness.Backups;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.system.harness.ServerProcess;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.FailOverRequest;
import dev.coordinator.v1.GetPoolRequest;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import dev.coordinator.v1.PoolServiceGrpc;
import dev.coordinator.v1.PoolState;
import dev.coordinator.v1.Role;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups, restores and recovery from a lost quorum, on real processes. */
final class BackupIT {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int POOLS = 20;

    @TempDir
    Path folder;

    private NodeCluster old;
    private Optional<ServerProcess> alone = Optional.empty();
    private final AtomicLong highestEpoch = new AtomicLong();

    @BeforeEach
    void start() throws Exception {
        old = ClusterSpec.nodes(3).start(Files.createDirectory(folder.resolve("old")));
    }

    @AfterEach
    void stop() throws Exception {
        old.stop();
        if (alone.isPresent()) {
            alone.get().kill();
        }
    }

    @Test
    void backupsOfARunningClusterAndOfItsLastSurvivorBeginNewClusters() throws Exception {
        invalidInputIsRejectedAndChangesNothing();
        survivorOfALostQuorumBeginsANewClusterAndCannotRunInTheOldOne();
    }

    private void survivorOfALostQuorumBeginsANewClusterAndCannotRunInTheOldOne() throws Exception {
        for (int pool = 0; pool < POOLS; pool++) {
            checkIn(old.channel(0), "pool-" + pool, 2);
        }
        old.awaitCaughtUp();
        old.killAll();
        Path configuration = folder.resolve("old/n2.yaml");
        Path file = folder.resolve("survivor.backup");
        assertThat(run("recover", "--config", configuration, file, "--confirm", "another-cluster"))
                .isEqualTo(ServerExitStatus.USAGE);
        assertThat(file).doesNotExist();

        String clusterId = ConfigurationLoader.load(configuration, Map.of(), List.of())
                .cluster()
                .id();
        assertThat(run("recover", "--config", configuration, file, "--confirm", clusterId))
                .isZero();

        assertThat(readOutput())
                .contains(
                        "Possibly lost",
                        "its log ends with entry",
                        POOLS + " pools",
                        "the nodes by its log (version 1):",
                        "voter, THIS NODE");
        assertThat(run("--config", configuration)).isEqualTo(ServerExitStatus.DATA_REFUSED);
        assertThat(readOutput()).contains("is retired");
        assertThat(BackupFile.read(file).backup().snapshot().pools()).hasSize(POOLS);
        assertNothingIsGrantedUntilUnsafeNow(beginAlone(configuration, file));
    }

    private void invalidInputIsRejectedAndChangesNothing() throws Exception {
        checkIn(old.channel(0), "pool-1", 1);
        Path file = folder.resolve("state.backup");
        Path later = folder.resolve("later.backup");
        Backups.save(old.channel(0), file);
        Backups.save(old.channel(0), later);
        Path configuration = folder.resolve("fresh.yaml");
        String text = Files.readString(folder.resolve("old/n0.yaml"));
        String clusterId = old.clusterId();
        Path data = folder.resolve("fresh");
        text = text.replace(folder.resolve("old/n0").toString(), data.toString());

        Files.writeString(configuration, text);
        assertThat(run("restore", "--config", configuration, file)).isEqualTo(ServerExitStatus.USAGE);
        assertThat(readOutput()).contains("was not created for a restore");

        Files.writeString(configuration, text.replaceFirst(clusterId, CommandRun.newClusterId(file)));
        assertThat(run("bootstrap", "--config", configuration)).isEqualTo(ServerExitStatus.USAGE);
        assertThat(readOutput()).contains("belongs to a restored cluster");
        assertThat(run("restore", "--config", configuration, later)).isEqualTo(ServerExitStatus.USAGE);
        assertThat(readOutput()).contains("was created for another file");
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Path damaged = Files.write(folder.resolve("damaged.backup"), bytes);
        assertThat(run("restore", "--config", configuration, damaged)).isEqualTo(ServerExitStatus.DATA_REFUSED);
        assertThat(readOutput()).contains("is damaged");
        assertThat(data).doesNotExist();

        assertThat(run("restore", "--config", configuration, file)).isZero();
        assertThat(run("restore", "--config", configuration, file)).isEqualTo(ServerExitStatus.DATA_REFUSED);
        assertThat(run("bootstrap", "--if-needed", "--config", configuration)).isZero();
    }

    private void assertNothingIsGrantedUntilUnsafeNow(Channel channel) {
        assertThat(highestEpoch.get()).isPositive();
        await().atMost(PATIENCE)
                .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                .until(() -> pool(channel).getState().equals(PoolState.POOL_STATE_QUIET));
        assertThat(pool(channel).getGrantsNothingForMs())
                .isBetween(TimeUnit.MINUTES.toMillis(5), TimeUnit.MINUTES.toMillis(10));
        CheckInResponse quiet = checkIn(channel, "pool-1", 1_000_000);
        assertThat(quiet.getRole()).isEqualTo(Role.ROLE_STANDBY);

        PoolOperationsServiceGrpc.newBlockingStub(channel)
                .failOver(FailOverRequest.newBuilder()
                        .setPool("pool-1")
                        .setUnsafeNow(true)
                        .build());

        CheckInResponse granted = checkIn(channel, "pool-1", 1_000_001);
        assertThat(granted.getRole()).isEqualTo(Role.ROLE_PRIMARY);
        assertThat(granted.getEpoch()).isGreaterThan(highestEpoch.get()).isGreaterThan(1_000_000_000_000_000L);
    }

    private CheckInResponse checkIn(Channel channel, String pool, long seq) {
        CheckInResponse answer = LeaseServiceGrpc.newBlockingStub(channel)
                .checkIn(CheckInRequest.newBuilder()
                        .setPool(pool)
                        .setInstanceId("a")
                        .setIncarnation(7)
                        .setSeq(2 * seq)
                        .build());
        highestEpoch.accumulateAndGet(answer.getEpoch() < 1_000_000 ? answer.getEpoch() : 0, Math::max);
        return answer;
    }

    private static Pool pool(Channel channel) {
        return PoolServiceGrpc.newBlockingStub(channel)
                .getPool(GetPoolRequest.newBuilder().setPool("pool-1").build())
                .getPool();
    }

    private Channel beginAlone(Path configurationBefore, Path file) throws Exception {
        Path home = Files.createDirectory(folder.resolve("alone"));
        Path configuration = home.resolve("n2.yaml");
        List<String> lines = new ArrayList<>(Files.readAllLines(configurationBefore));
        lines.removeIf(line -> line.contains("id: n0") || line.contains("id: n1"));
        Files.writeString(
                configuration,
                String.join("\n", lines)
                        .replaceFirst(old.clusterId(), CommandRun.newClusterId(file))
                        .replace(
                                folder.resolve("old/n2").toString(),
                                home.resolve("n2").toString()));
        assertThat(run("restore", "--config", configuration, file)).isZero();
        alone = Optional.of(ServerProcess.start(configuration, home.resolve("n2.log")));
        return old.channel(2);
    }

    private int run(Object... arguments) throws Exception {
        Path output = folder.resolve("output");
        Files.deleteIfExists(output);
        return CommandRun.logged(
                output,
                IntStream.range(0, arguments.length)
                        .mapToObj(at -> arguments[at].toString())
                        .toArray(String[]::new));
    }

    private String readOutput() throws IOException {
        return Files.readString(folder.resolve("output"));
    }
}
