package dev.coordinator.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotMetaTable;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.link.ElectionTimeout;
import dev.coordinator.server.raft.DataDirectory.DataDirectoryException;
import dev.coordinator.server.raft.DataDirectory.DataDirectoryException.DirectoryProblem;
import dev.coordinator.server.raft.RaftNode.RaftStartException;
import dev.coordinator.server.raft.SnapshotFiles.SnapshotMetadata;
import dev.coordinator.testing.FullTier;
import dev.coordinator.testing.ManualTime;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real files of a node, damaged in many places: each is read correctly, or the damage is reported. */
@FullTier("runs Raft nodes, with JRaft's timers")
final class DamagedFilesTest {

    private static final NodeId NODE = new NodeId("alone");

    @TempDir
    Path root;

    @Test
    void everyFlippedBitAndTruncationOfAnIdentityIsReported() throws IOException {
        try (TestGroup group = TestGroup.of(root, 1_000_000, NODE.value())) {
            Path file = group.folder(NODE).resolve("identity");
            byte[] whole = Files.readAllBytes(file);

            for (int bit = 0; bit < 8 * whole.length; bit++) {
                Files.write(file, flipped(whole, bit));
                assertThat(rejection(group)).as("bit %d", bit).isEqualTo(DirectoryProblem.DAMAGED);
            }
            for (int length = 0; length < whole.length; length++) {
                Files.write(file, Arrays.copyOf(whole, length));
                assertThat(rejection(group)).as("%d bytes", length).isEqualTo(DirectoryProblem.DAMAGED);
            }
        }
    }

    private static DirectoryProblem rejection(TestGroup group) throws IOException {
        try (OfflineLogReader log = OfflineLogReader.open(group.settings(NODE))) {
            throw new AssertionError("opened folder " + log.storageId());
        } catch (DataDirectoryException refused) {
            return refused.reason();
        }
    }

    /** A node that misread its vote could vote twice in one term. */
    @Test
    void everyFlippedBitAndTruncationOfTheVoteIsReported() throws IOException {
        Path file = root.resolve(VoteFile.NAME);
        assertThat(openVoteFile().setTermAndVotedFor(7, new PeerId("n1", 1))).isTrue();
        VoteFile read = openVoteFile();
        assertThat(read.getTerm()).isEqualTo(7);
        assertThat(read.getVotedFor()).isEqualTo(new PeerId("n1", 1));
        byte[] whole = Files.readAllBytes(file);

        for (int bit = 0; bit < 8 * whole.length; bit++) {
            Files.write(file, flipped(whole, bit));
            assertThatIllegalStateException().as("bit %d", bit).isThrownBy(() -> openVoteFile());
        }
        for (int length = 0; length < whole.length; length++) {
            Files.write(file, Arrays.copyOf(whole, length));
            assertThatIllegalStateException().as("%d bytes", length).isThrownBy(() -> openVoteFile());
        }
    }

    /**
     * Covers every file that the log's database reads first when it opens; the database itself overlooks some damage.
     */
    @Test
    void everyFlippedBitOfTheLogIsReportedAndTruncationsAreAccepted() throws IOException {
        try (TestGroup group = TestGroup.of(root, 1_000_000, NODE.value())) {
            Path folder = logOf(group, "entry", 5);
            RocksDbFileVerifier.verify(folder);
            for (Path file : filesOfRecords(folder)) {
                byte[] whole = Files.readAllBytes(file);

                for (int bit = 0; bit < 8 * whole.length; bit++) {
                    Files.write(file, flipped(whole, bit));
                    assertThatIOException()
                            .as("bit %d of %s", bit, file)
                            .isThrownBy(() -> RocksDbFileVerifier.verify(folder))
                            .withMessageStartingWith(file + " is damaged at byte ");
                }
                for (int length = 0; length < whole.length; length++) {
                    Files.write(file, Arrays.copyOf(whole, length));
                    RocksDbFileVerifier.verify(folder);
                }
                Files.write(file, Arrays.copyOf(whole, whole.length + 100_000));
                RocksDbFileVerifier.verify(folder);
                Files.write(file, whole);
            }
            group.start(NODE);
        }
    }

    /** Beyond the first block, where records continue in the next one. */
    @Test
    void everyFlippedBitOfALongLogIsReported() throws IOException {
        try (TestGroup group = TestGroup.of(root, 1_000_000, NODE.value())) {
            Path folder = logOf(group, "e".repeat(3_000), 40);
            Path log = filesOfRecords(folder).stream()
                    .max(Comparator.comparingLong(file -> file.toFile().length()))
                    .orElseThrow();
            byte[] whole = Files.readAllBytes(log);
            assertThat(whole).hasSizeGreaterThan(3 * 32_768);
            for (int bit = 5; bit < 8 * whole.length; bit += 1_009) {
                Files.write(log, flipped(whole, bit));
                assertThatIOException().as("bit %d", bit).isThrownBy(() -> RocksDbFileVerifier.verify(folder));
            }
            for (int length = 0; length < whole.length; length += 997) {
                Files.write(log, Arrays.copyOf(whole, length));
                RocksDbFileVerifier.verify(folder);
            }
        }
    }

    /** Pages reach the disk in any order, and missing ones read as zeros. */
    @Test
    void onlyPagesOfTheLastWriteMayBeMissing() throws IOException {
        try (TestGroup group = TestGroup.of(root, 1_000_000, NODE.value())) {
            Path folder = logOf(group, "entry", 3);
            Path log = filesOfRecords(folder).stream()
                    .filter(file -> file.toString().endsWith(".log"))
                    .findFirst()
                    .orElseThrow();
            byte[] whole = Files.readAllBytes(log);
            byte[] lastWrite = Arrays.copyOf(whole, whole.length + 5_000);
            Arrays.fill(lastWrite, whole.length + 4_096, lastWrite.length, (byte) 'x');
            Files.write(log, lastWrite);
            RocksDbFileVerifier.verify(folder);

            byte[] earlier = whole.clone();
            Arrays.fill(earlier, 0, 20, (byte) 0);
            Files.write(log, earlier);
            assertThatIOException().isThrownBy(() -> RocksDbFileVerifier.verify(folder));
        }
    }

    /** Log folder of a stopped node with this number of entries. */
    private static Path logOf(TestGroup group, String text, int entries) throws IOException {
        group.start(NODE);
        group.appendMany(text, entries);
        group.stopAll();
        return group.folder(NODE).resolve("log");
    }

    private static List<Path> filesOfRecords(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            List<Path> found = files.filter(file -> file.toString().endsWith(".log")
                            || file.getFileName().toString().startsWith("MANIFEST-"))
                    .toList();
            assertThat(found).hasSizeGreaterThan(1);
            return found;
        }
    }

    /** The node would count entries as applied that it never received. */
    @Test
    void snapshotWithAWrongLogPositionStopsTheStart() throws IOException {
        InitialSnapshot state = new InitialSnapshot(42, out -> out.write("one".getBytes(StandardCharsets.UTF_8)));
        try (TestGroup group = TestGroup.beginningWith(root, state, NODE.value())) {
            Path snapshots = group.folder(NODE).resolve("snapshot");
            Files.move(snapshots.resolve("snapshot_42"), snapshots.resolve("snapshot_43"));

            assertThatExceptionOfType(RaftStartException.class).isThrownBy(() -> group.start(NODE));
        }
    }

    /** The metadata also has the voters: a node that misread them could ask the wrong nodes for votes, for ever. */
    @Test
    void everyFlippedBitOfSnapshotMetadataIsRejected() throws IOException {
        InitialSnapshot state = new InitialSnapshot(42, out -> out.write("one".getBytes(StandardCharsets.UTF_8)));
        try (TestGroup group = TestGroup.beginningWith(root, state, NODE.value(), "other")) {
            Path snapshot = group.folder(NODE).resolve("snapshot").resolve("snapshot_42");
            SnapshotMeta meta = readMetadata(snapshot).orElseThrow();
            assertThat(meta.getPeersList()).hasSize(2);
            for (String name : List.of(Snapshot.JRAFT_SNAPSHOT_META_FILE, SnapshotMetadata.NAME)) {
                Path file = snapshot.resolve(name);
                byte[] whole = Files.readAllBytes(file);
                for (int bit = 0; bit < 8 * whole.length; bit++) {
                    Files.write(file, flipped(whole, bit));
                    assertThat(readMetadata(snapshot))
                            .as("bit %d of %s", bit, name)
                            .matches(read -> read.isEmpty() || read.get().equals(meta));
                }
                Files.write(file, whole);
            }
        }
    }

    /** Metadata of a snapshot; empty if it is rejected. */
    private static Optional<SnapshotMeta> readMetadata(Path snapshot) {
        LocalSnapshotMetaTable table = new LocalSnapshotMetaTable(new RaftOptions());
        try {
            if (!table.loadFromFile(
                            snapshot.resolve(Snapshot.JRAFT_SNAPSHOT_META_FILE).toString())
                    || !table.hasMeta()) {
                return Optional.empty();
            }
            SnapshotMetadata.verify(snapshot, table.getMeta());
            return Optional.of(table.getMeta());
        } catch (IOException | RuntimeException damaged) {
            return Optional.empty();
        }
    }

    private static byte[] flipped(byte[] whole, int bit) {
        byte[] flipped = whole.clone();
        flipped[bit / 8] ^= (byte) (1 << bit % 8);
        return flipped;
    }

    private VoteFile openVoteFile() {
        ManualTime time = new ManualTime();
        return VoteFile.open(root, new SlowVotes(ElectionTimeout.fixed(Duration.ofSeconds(1)), time), time);
    }
}
