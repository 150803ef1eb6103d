package dev.coordinator.system.cluster;

import static java.util.function.Predicate.not;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Splitter;
import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.PrimaryListener;
import dev.coordinator.client.StandbyReason;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.system.harness.ServerProcess;
import dev.coordinator.testing.InstalledTools;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.CheckInResponse;
import dev.coordinator.v1.CheckpointOutcome;
import dev.coordinator.v1.CheckpointServiceGrpc;
import dev.coordinator.v1.CheckpointWrite;
import dev.coordinator.v1.ClusterUpgradeServiceGrpc;
import dev.coordinator.v1.FinalizeUpgradeRequest;
import dev.coordinator.v1.GetCheckpointsRequest;
import dev.coordinator.v1.GetCheckpointsResponse;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.LeaveRequest;
import io.grpc.StatusRuntimeException;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;
import org.rocksdb.RocksDB;

/**
 * Upgrade of a cluster from an earlier release and back, one node after the other. {@code .ci/upgrade} builds the earlier
 * releases and runs these tests.
 */
@Tag("upgrade")
@Tag("stress")
@ParameterizedClass
@MethodSource("earlierReleases")
final class UpgradeIT {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int POOLS = 30;

    /** The format of RocksDB's tables that the earlier release writes. */
    private static final int TABLE_FORMAT = 6;

    @Parameter
    Path earlier;

    @TempDir
    Path folder;

    private final HttpClient http = HttpClient.newHttpClient();
    private final Queue<String> lost = new ConcurrentLinkedQueue<>();
    private final AtomicLong answered = new AtomicLong();
    private final AtomicLong dyingPools = new AtomicLong();
    private NodeCluster nodes;
    private volatile boolean ended;

    static Stream<Path> earlierReleases() {
        String folders = System.getProperty("upgrade.from", "");
        InstalledTools.require(!folders.isEmpty(), "an earlier release (-Dupgrade.from, .ci/build-release)");
        return Splitter.on(File.pathSeparator).splitToStream(folders).map(Path::of);
    }

    @BeforeEach
    void start() throws Exception {
        nodes = ClusterSpec.nodes(3).ofRelease(earlier).start(folder);
    }

    @AfterEach
    void stop() throws Exception {
        ended = true;
        nodes.stop();
    }

    /** Each node is killed, so the earlier release must read the write-ahead log as well as the tables and the manifest. */
    @Test
    void earlierReleaseContinuesFromTheFilesOfThisOne() throws Exception {
        try (Coordinator client = Coordinator.connect(nodes.endpoints())) {
            List<Membership> primaries = join(client);
            List<OptionalLong> epochs =
                    primaries.stream().map(Membership::fencingToken).toList();
            Map<String, GetCheckpointsResponse> written = new HashMap<>(writeNewPools("earlier"));

            List<List<Path>> earlierFiles = new ArrayList<>();
            for (int node = 0; node < 3; node++) {
                change(node, ServerProcess.THIS_RELEASE);
                earlierFiles.add(logFiles(node));
            }
            // At its start, RocksDB moves the write-ahead log into a table.
            written.putAll(writeNewPools("in-table"));
            for (int node = 0; node < 3; node++) {
                nodes.kill(node);
                start(node, ServerProcess.THIS_RELEASE);
            }
            written.putAll(writeNewPools("in-write-ahead-log"));

            long lastWrite = written.values().stream()
                    .mapToLong(GetCheckpointsResponse::getLogIndex)
                    .max()
                    .orElseThrow();
            for (int node = 0; node < 3; node++) {
                awaitRecordedPosition(node, lastWrite);
                nodes.kill(node);
                assertWrittenByThisRelease(logFiles(node).stream()
                        .filter(not(earlierFiles.get(node)::contains))
                        .toList());
                start(node, earlier);
            }

            written.forEach((pool, before) -> {
                assertThat(checkpoints(pool).getCheckpoints()).isEqualTo(before.getCheckpoints());
                assertThat(LeaseServiceGrpc.newBlockingStub(nodes.channel(0))
                                .checkIn(writer(pool).build())
                                .getEpoch())
                        .isEqualTo(before.getWrittenByEpoch());
            });
            assertThat(lost).isEmpty();
            assertThat(primaries).allMatch(Membership::isPrimary);
            assertThat(primaries).extracting(Membership::fencingToken).isEqualTo(epochs);
            ended = true;
        }
    }

    /** Creates pools with a primary and a checkpoint, and returns the checkpoints by pool. */
    private Map<String, GetCheckpointsResponse> writeNewPools(String prefix) {
        Map<String, GetCheckpointsResponse> written = new HashMap<>();
        for (int number = 0; number < POOLS; number++) {
            String pool = prefix + "-" + number;
            assertThat(write(number % 3, pool)).isEqualTo(CheckpointOutcome.CHECKPOINT_OUTCOME_CONFIRMED);
            GetCheckpointsResponse stored = checkpoints(pool);
            assertThat(stored.getCheckpoints().getValuesMap()).containsKey("node");
            written.put(pool, stored);
        }
        return written;
    }

    private GetCheckpointsResponse checkpoints(String pool) {
        return CheckpointServiceGrpc.newBlockingStub(nodes.channel(0))
                .getCheckpoints(GetCheckpointsRequest.newBuilder().setPool(pool).build());
    }

    /** A node refuses to start if its log ends before this position, so the others can't make up for an unread file. */
    private void awaitRecordedPosition(int node, long index) {
        Path file = nodes.node(node).data().resolve("meta/position");
        await().atMost(PATIENCE)
                .until(() -> Long.parseLong(Files.readAllLines(file).getFirst().replace("entry=", "")) >= index);
    }

    private List<Path> logFiles(int node) throws IOException {
        try (Stream<Path> files = Files.list(nodes.node(node).data().resolve("log"))) {
            return files.toList();
        }
    }

    private static void assertWrittenByThisRelease(List<Path> newFiles) throws IOException {
        assertThat(named("MANIFEST-\\d+", newFiles))
                .anyMatch(file -> file.toFile().length() > 0);
        assertThat(named("\\d+\\.log", newFiles)).anyMatch(file -> file.toFile().length() > 0);
        assertThat(named("\\d+\\.sst", newFiles)).isNotEmpty().allSatisfy(table -> {
            // A table ends with its format, and eight bytes that identify the kind of file.
            ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(table)).order(ByteOrder.LITTLE_ENDIAN);
            assertThat(bytes.getInt(bytes.limit() - Long.BYTES - Integer.BYTES)).isEqualTo(TABLE_FORMAT);
        });
        String jar = RocksDB.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .getPath();
        assertThat(Files.readString(named("OPTIONS-\\d+", newFiles).getFirst()))
                .contains("rocksdb_version=" + jar.replaceFirst(".*rocksdbjni-(\\d+\\.\\d+).*", "$1"))
                // Whether RocksDB would mark a block depends on the sizes of the entries, so a run may have none.
                .contains("uniform_cv_threshold=-1");
    }

    private static List<Path> named(String pattern, List<Path> files) {
        return files.stream()
                .filter(file -> file.toFile().getName().matches(pattern))
                .toList();
    }

    /**
     * Forward, back and forward again, under load. The report of a dead process always ends a lease, and checkpoints work at
     * the latest once the upgrade is finalized.
     */
    @Test
    void noPrimaryLosesItsLease() throws Exception {
        try (Coordinator client = Coordinator.connect(nodes.endpoints())) {
            List<Membership> primaries = join(client);
            List<OptionalLong> epochs =
                    primaries.stream().map(Membership::fencingToken).toList();
            Thread load = new Thread(this::checkInConstantly);
            load.start();

            for (Path release : List.of(ServerProcess.THIS_RELEASE, earlier, ServerProcess.THIS_RELEASE)) {
                long before = answered.get();
                for (int node = 0; node < 3; node++) {
                    change(node, release);
                    if (release.equals(ServerProcess.THIS_RELEASE)) {
                        // The leader and the other followers may be of either release.
                        assertThat(write(node, "writer")).isEqualTo(CheckpointOutcome.CHECKPOINT_OUTCOME_CONFIRMED);
                        reportDeath(node);
                    }
                }
                System.out.printf("UPGRADE to %s: %d check-ins%n", release, answered.get() - before);
                assertThat(lost).isEmpty();
                assertThat(primaries).allMatch(Membership::isPrimary);
                assertThat(primaries).extracting(Membership::fencingToken).isEqualTo(epochs);
                assertThat(answered.get()).isGreaterThan(before);
            }
            await().atMost(PATIENCE)
                    .ignoreException(StatusRuntimeException.class)
                    .untilAsserted(
                            () -> ClusterUpgradeServiceGrpc.newBlockingStub(nodes.rawChannel(nodes.awaitLeader()))
                                    .withDeadlineAfter(10, TimeUnit.SECONDS)
                                    .finalizeUpgrade(FinalizeUpgradeRequest.getDefaultInstance()));
            for (int node = 0; node < 3; node++) {
                assertThat(write(node, "writer")).isEqualTo(CheckpointOutcome.CHECKPOINT_OUTCOME_CONFIRMED);
            }
            assertThat(lost).isEmpty();
            ended = true;
            load.join();
        }
    }

    private void change(int node, Path release) throws Exception {
        nodes.process(node).stop();
        start(node, release);
    }

    private void start(int node, Path release) throws Exception {
        nodes.node(node).startWith(release);
        URI ready = URI.create("http://" + nodes.http(node) + "/readyz");
        await().atMost(PATIENCE)
                .failFast(() -> assertThat(nodes.node(node).isAlive())
                        .as(nodes.node(node).output())
                        .isTrue())
                .ignoreExceptions()
                .until(() -> http.send(HttpRequest.newBuilder(ready).build(), HttpResponse.BodyHandlers.discarding())
                                .statusCode()
                        == 200);
        nodes.awaitLeader();
    }

    private static CheckInRequest.Builder writer(String pool) {
        return CheckInRequest.newBuilder().setPool(pool).setInstanceId("a").setLeaseTtlMs(600_000);
    }

    /** Writes a checkpoint and states a lease through this node, as the primary of the pool. */
    private CheckpointOutcome write(int node, String pool) {
        CheckInRequest.Builder request = writer(pool);
        CheckInResponse response = await().atMost(PATIENCE)
                .ignoreException(StatusRuntimeException.class)
                .until(
                        () -> {
                            LeaseServiceGrpc.LeaseServiceBlockingStub leases = LeaseServiceGrpc.newBlockingStub(
                                            nodes.rawChannel(node))
                                    .withDeadlineAfter(10, TimeUnit.SECONDS);
                            long epoch = leases.checkIn(
                                            request.clearCheckpointWrite().build())
                                    .getEpoch();
                            return leases.checkIn(request.setCheckpointWrite(CheckpointWrite.newBuilder()
                                            .setEpoch(epoch)
                                            .putValues("node", "n" + node))
                                    .build());
                        },
                        Objects::nonNull);
        assertThat(response.getEpoch()).isPositive();
        return response.getCheckpointWrite().getOutcome();
    }

    /** Reports through this node that the primary of a new pool has died, and expects that to end its lease. */
    private void reportDeath(int node) {
        await().atMost(PATIENCE).ignoreException(StatusRuntimeException.class).untilAsserted(() -> {
            String pool = "dying-" + dyingPools.incrementAndGet();
            LeaseServiceGrpc.LeaseServiceBlockingStub leases =
                    LeaseServiceGrpc.newBlockingStub(nodes.rawChannel(node)).withDeadlineAfter(10, TimeUnit.SECONDS);
            long epoch = leases.checkIn(CheckInRequest.newBuilder()
                            .setPool(pool)
                            .setInstanceId("a")
                            .setIncarnation(7)
                            .setSeq(1)
                            .build())
                    .getEpoch();
            LeaveRequest report = LeaveRequest.newBuilder()
                    .setPool(pool)
                    .setInstanceId("a")
                    .setIncarnation(7)
                    .setSeq(Long.MAX_VALUE)
                    .setProcessDied(true)
                    .build();
            assertThat(leases.leave(report).getEndedEpoch()).isPositive().isEqualTo(epoch);
        });
    }

    /** One primary and one standby in each pool; returns the primaries. */
    private List<Membership> join(Coordinator client) {
        List<Membership> primaries = new ArrayList<>();
        for (int number = 0; number < POOLS; number++) {
            String pool = "pool-" + number;
            nodes.settings(pool, 1_000, 12_000);
            Membership primary = client.join(Member.of(pool, "a"), new PrimaryListener() {
                @Override
                public void onPrimary(Epoch epoch) {}

                @Override
                public void onStandby(StandbyReason reason) {
                    if (!ended) {
                        lost.add(pool + ": " + reason);
                    }
                }
            });
            await().atMost(PATIENCE).until(primary::isPrimary);
            client.join(Member.of(pool, "b"));
            primaries.add(primary);
        }
        return primaries;
    }

    private void checkInConstantly() {
        for (long seq = 1; !ended; seq++) {
            try {
                LeaseServiceGrpc.newBlockingStub(nodes.rawChannel((int) (seq % 3)))
                        .withDeadlineAfter(5, TimeUnit.SECONDS)
                        .checkIn(CheckInRequest.newBuilder()
                                .setPool("load-" + seq % 100)
                                .setInstanceId("a")
                                .setIncarnation(1)
                                .setSeq(seq)
                                .build());
                answered.incrementAndGet();
            } catch (StatusRuntimeException restarting) {
                // The next node responds.
            }
        }
    }
}
