package dev.coordinator.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.raft.DataDirectory.DataDirectoryException;
import dev.coordinator.server.raft.RaftNode.RaftStartException;
import dev.coordinator.server.replication.LogReplayer;
import dev.coordinator.testing.FullTier;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Damaged data stops a node at its start and never loses a decision. */
@FullTier("runs Raft nodes, with JRaft's timers")
final class DamagedDataTest {

    private static final NodeId NODE = new NodeId("alone");

    @TempDir
    Path root;

    @Test
    void flippedByteInAcknowledgedEntriesStopsTheStart() throws IOException {
        try (TestGroup group = withEntries()) {
            Path log = lastLogFile(group);
            byte[] bytes = Files.readAllBytes(log);
            bytes[bytes.length / 2] ^= 1;
            Files.write(log, bytes);

            assertThatExceptionOfType(RaftStartException.class)
                    .isThrownBy(() -> group.start(NODE))
                    .withMessageContaining("Replace a node");
        }
    }

    /**
     * No checksum covers the length, and the database takes a record that exceeds the file for an unfinished last
     * write.
     */
    @Test
    void damagedLengthInAcknowledgedEntriesStopsTheStart() throws IOException {
        try (TestGroup group = withEntries()) {
            Path log = lastLogFile(group);
            byte[] bytes = Files.readAllBytes(log);
            bytes[5] ^= 0x40; // In the first record.
            Files.write(log, bytes);

            assertThatExceptionOfType(RaftStartException.class)
                    .isThrownBy(() -> group.start(NODE))
                    .withMessageContaining("Replace a node");
        }
    }

    @Test
    void tailTornByAPowerFailureIsAccepted() throws IOException {
        try (TestGroup group = withEntries()) {
            Path log = lastLogFile(group);
            byte[] bytes = Files.readAllBytes(log);
            Files.write(log, Arrays.copyOf(bytes, bytes.length - 3));

            group.start(NODE);

            assertThat(group.appendToLeader("after").outcome()).isEqualTo("applied");
        }
    }

    /**
     * The file has its new length, but some sectors of the last write read as zeros.
     *
     * @param from the first of them, counted from the one in which the write begins
     */
    @ParameterizedTest
    @CsvSource({"5000, 1, 1000", "5000, 3, 2", "5000, 0, 1", "100000, 70, 8", "100000, 0, 8", "100000, 150, 1000"})
    void lastWriteWithMissingSectorsIsRemoved(int bytes, int from, int sectors) throws IOException {
        try (TestGroup group = TestGroup.of(root, 1_000_000, NODE.value())) {
            group.start(NODE);
            List<String> acknowledged = group.appendMany("entry", 5);
            Path log = lastLogFile(group);
            int begin = (int) Files.size(log);
            group.appendMany("x".repeat(bytes), 1);
            group.stopAll();
            byte[] torn = Files.readAllBytes(log);
            int first = (begin / 512 + from) * 512;
            Arrays.fill(torn, Math.max(begin, first), Math.min(torn.length, first + sectors * 512), (byte) 0);
            Files.write(log, torn);

            group.start(NODE);

            group.awaitLeader();
            group.awaitEverywhere(acknowledged);
        }
    }

    @ParameterizedTest
    @CsvSource({"512, 1024", "1024, 2147483647"})
    void missingSectorsOfEarlierWritesStopTheStart(int from, int to) throws IOException {
        try (TestGroup group = withEntries()) {
            Path log = lastLogFile(group);
            byte[] bytes = Files.readAllBytes(log);
            Arrays.fill(bytes, from, Math.min(to, bytes.length), (byte) 0);
            Files.write(log, bytes);

            assertThatExceptionOfType(RaftStartException.class)
                    .isThrownBy(() -> group.start(NODE))
                    .withMessageContaining("Replace a node");
        }
    }

    /** No crash causes this, and the database doesn't notice it. */
    @Test
    void missingLogFileStopsTheStartAndTheRecovery() throws IOException {
        try (TestGroup group = withEntries()) {
            Files.delete(lastLogFile(group));

            assertThatExceptionOfType(RaftStartException.class)
                    .isThrownBy(() -> group.start(NODE))
                    .withMessageContaining("a file of the log is missing or cut off")
                    .withMessageContaining("Replace a node");
            assertThatExceptionOfType(DataDirectoryException.class)
                    .isThrownBy(() -> {
                        try (OfflineLogReader survivor = OfflineLogReader.open(group.settings(NODE))) {
                            survivor.replay(new LogReplayer(), Long.MAX_VALUE);
                        }
                    })
                    .withMessageContaining("a file of the log is missing or cut off");
        }
    }

    @Test
    void halfALogFileStopsTheStart() throws IOException {
        try (TestGroup group = withEntries()) {
            Path log = lastLogFile(group);
            byte[] bytes = Files.readAllBytes(log);
            Files.write(log, Arrays.copyOf(bytes, bytes.length / 2));

            assertThatExceptionOfType(RaftStartException.class)
                    .isThrownBy(() -> group.start(NODE))
                    .withMessageContaining("a file of the log is missing or cut off");
        }
    }

    /** A snapshot includes these entries. */
    @Test
    void logReplacedByASnapshotIsNotMissed() throws IOException {
        try (TestGroup group = TestGroup.of(root, 100, "a", "b", "c")) {
            for (NodeId node : group.members()) {
                group.start(node);
            }
            NodeId late = group.someFollower();
            NodeId leader = group.awaitLeader();
            // The position excludes the last write, so there must be an earlier one.
            await().until(() -> group.node(late).logWrites().count() > 0);
            List<String> entries = new ArrayList<>(group.appendMany("before", 10));
            group.awaitEverywhere(entries);
            group.stop(late);
            assertThat(LogPositionFile.read(group.folder(late).resolve("meta"))).isPositive();
            for (int round = 0; round < 3; round++) {
                entries.addAll(group.appendUntilSnapshot(leader, "more" + round + "-", 150));
            }
            group.start(late);
            group.awaitEverywhere(entries);
            assertThat(group.stateMachine(late).events()).contains("installed");
            group.stop(late);

            group.start(late);

            group.awaitEverywhere(entries);
        }
    }

    @Test
    void logWithoutItsVoteFileStopsTheStart() throws IOException {
        try (TestGroup group = withEntries()) {
            Files.delete(group.folder(NODE).resolve("meta").resolve("raft_meta"));

            assertThatExceptionOfType(RaftStartException.class)
                    .isThrownBy(() -> group.start(NODE))
                    .withMessageContaining("its term and vote are missing");
        }
    }

    @Test
    void addressInUseStopsTheStartWithoutChangesAndReleasesTheFolder() throws IOException {
        try (TestGroup group = withEntries()) {
            Path termAndVote = group.folder(NODE).resolve("meta").resolve("raft_meta");
            byte[] before = Files.readAllBytes(termAndVote);
            try (var taken = new ServerSocket(group.address(NODE).port(), 1, InetAddress.getLoopbackAddress())) {
                assertThat(taken.isBound()).isTrue();
                assertThatExceptionOfType(RaftStartException.class)
                        .isThrownBy(() -> group.start(NODE))
                        .withMessageContaining("can't listen on " + group.address(NODE));
            }

            assertThat(Files.readAllBytes(termAndVote)).isEqualTo(before);
            group.start(NODE);

            assertThat(group.appendToLeader("after").outcome()).isEqualTo("applied");
        }
    }

    private TestGroup withEntries() throws IOException {
        TestGroup group = TestGroup.of(root, 1_000_000, NODE.value());
        group.start(NODE);
        // In many writes, because the last one may be torn by a power failure and is not missed.
        for (int write = 0; write < 20; write++) {
            group.appendMany("entry" + write + "-", 10);
        }
        group.stopAll();
        return group;
    }

    private static Path lastLogFile(TestGroup group) throws IOException {
        try (Stream<Path> files = Files.list(group.folder(NODE).resolve("log"))) {
            return files.filter(file -> file.toString().endsWith(".log"))
                    .max(Comparator.comparing(Path::toString))
                    .orElseThrow();
        }
    }
}
