package dev.coordinator.server.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.raft.DataDirectory.DataDirectoryException;
import dev.coordinator.server.raft.DataDirectory.DataDirectoryException.DirectoryProblem;
import dev.coordinator.server.raft.DataDirectory.DirectoryIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node runs only on the data directory that belongs to it. */
final class DataDirectoryTest {

    private static final NodeId NODE = new NodeId("n1");

    @TempDir
    Path parent;

    private Path root = Path.of("");

    @BeforeEach
    void choose() {
        root = parent.resolve("data");
    }

    @Test
    void bootstrappedFolderOpensRepeatedly() throws IOException {
        DataDirectory.bootstrap(root, "c1", NODE);

        DataDirectory.open(root, "c1", NODE).close();
        DataDirectory.open(root, "c1", NODE).close();
    }

    @Test
    void emptyFolderIsRejectedAndLeftEmpty() throws IOException {
        Files.createDirectories(root);

        assertRejected(() -> DataDirectory.open(root, "c1", NODE), DirectoryProblem.EMPTY, "Replace a node");

        assertThat(root).isEmptyDirectory();
    }

    @Test
    void missingFolderIsRejectedAndNotCreated() {
        assertRejected(() -> DataDirectory.open(root, "c1", NODE), DirectoryProblem.EMPTY, "bootstrap");

        assertThat(root).doesNotExist();
    }

    @Test
    void folderOfAnotherNodeOrClusterIsRejected() throws IOException {
        DataDirectory.bootstrap(root, "c1", NODE);

        assertRejected(() -> DataDirectory.open(root, "c2", NODE), DirectoryProblem.FOREIGN, "node n1 of cluster c1");
        assertRejected(
                () -> DataDirectory.open(root, "c1", new NodeId("n2")), DirectoryProblem.FOREIGN, "not to node n2");
    }

    @Test
    void folderOfANewerReleaseIsRejected() throws IOException {
        DataDirectory.bootstrap(root, "c1", NODE);
        Files.write(
                root.resolve("identity"),
                new DirectoryIdentity(DirectoryIdentity.FORMAT + 1, "c1", NODE, StorageId.FIRST).toBytes());

        assertRejected(() -> DataDirectory.open(root, "c1", NODE), DirectoryProblem.NEWER_FORMAT, "format 2");
    }

    @Test
    void everyFlippedByteOfTheIdentityIsDetected() throws IOException {
        DataDirectory.bootstrap(root, "c1", NODE);
        byte[] whole = Files.readAllBytes(root.resolve("identity"));

        for (int i = 0; i < whole.length; i++) {
            byte[] flipped = whole.clone();
            flipped[i] ^= 1;
            Files.write(root.resolve("identity"), flipped);
            assertRejected(() -> DataDirectory.open(root, "c1", NODE), DirectoryProblem.DAMAGED, "damaged");
        }
    }

    @Test
    void folderInUseIsRejected() throws IOException {
        DataDirectory.bootstrap(root, "c1", NODE);
        try (DataDirectory held = DataDirectory.open(root, "c1", NODE)) {
            assertThat(held.log().getParent()).isEqualTo(root);

            assertRejected(() -> DataDirectory.open(root, "c1", NODE), DirectoryProblem.IN_USE, "another process");
        }
    }

    @Test
    void bootstrapRejectsAFolderThatIsNotEmpty() throws IOException {
        DataDirectory.bootstrap(root, "c1", NODE);

        assertRejected(() -> DataDirectory.bootstrap(root, "c1", NODE), DirectoryProblem.NOT_EMPTY, "identity");
    }

    @Test
    void newFileSystemCountsAsEmpty() throws IOException {
        Files.createDirectories(root.resolve("lost+found"));

        DataDirectory.bootstrap(root, "c1", NODE);

        DataDirectory.open(root, "c1", NODE).close();
    }

    @Test
    void homeWithOnlyClassArchivesCountsAsEmpty() throws IOException {
        Files.createDirectories(root.resolve(".cache/coordinator"));

        DataDirectory.bootstrap(root, "c1", NODE);

        DataDirectory.open(root, "c1", NODE).close();
    }

    @Test
    void folderWithoutItsLogIsRejected() throws IOException {
        DataDirectory.bootstrap(root, "c1", NODE);
        try (DataDirectory held = DataDirectory.open(root, "c1", NODE)) {
            held.markStarted();
        }

        assertRejected(() -> DataDirectory.open(root, "c1", NODE), DirectoryProblem.DAMAGED, "its log is missing");
    }

    @Test
    void folderOfAJoiningNodeHasItsOwnStorageId() throws IOException {
        DataDirectory.join(root, "c1", NODE, new StorageId(4711), Map.of());

        try (DataDirectory held = DataDirectory.open(root, "c1", NODE)) {
            assertThat(held.storageId()).isEqualTo(new StorageId(4711));
        }
        assertRejected(
                () -> DataDirectory.join(root, "c1", NODE, new StorageId(2), Map.of()),
                DirectoryProblem.NOT_EMPTY,
                "identity");
    }

    @Test
    void folderOfANewClustersNodeHasTheFirstStorageId() throws IOException {
        DataDirectory.bootstrap(root, "c1", NODE);

        try (DataDirectory held = DataDirectory.open(root, "c1", NODE)) {
            assertThat(held.storageId()).isEqualTo(StorageId.FIRST);
        }
    }

    @Test
    void logWithoutAnIdentityIsRejected() throws IOException {
        Files.createDirectories(root.resolve("log"));

        assertRejected(() -> DataDirectory.open(root, "c1", NODE), DirectoryProblem.DAMAGED, "no identity file");
    }

    @Test
    void retiredFolderIsReadableButCannotBeStarted() throws IOException {
        DataDirectory.bootstrap(root, "c1", NODE);
        try (DataDirectory held = DataDirectory.openOffline(root, "c1", NODE)) {
            held.retire("its state went on in c2");
        }

        assertRejected(() -> DataDirectory.open(root, "c1", NODE), DirectoryProblem.RETIRED, "its state went on in c2");

        DataDirectory.openOffline(root, "c1", NODE).close();
        Files.delete(root.resolve("retired"));
        DataDirectory.open(root, "c1", NODE).close();
    }

    @Test
    void failedFirstSnapshotLeavesNoNodeAndCanBeRetried() throws IOException {
        assertThatExceptionOfType(IOException.class)
                .isThrownBy(() -> DataDirectory.bootstrap(root, "c1", NODE, Optional.empty(), Map.of(), snapshots -> {
                    Files.writeString(snapshots.resolve("half"), "h");
                    throw new IOException("disk full");
                }))
                .withMessage("disk full");
        assertRejected(() -> DataDirectory.open(root, "c1", NODE), DirectoryProblem.EMPTY, "there is no data");

        DataDirectory.bootstrap(
                root,
                "c1",
                NODE,
                Optional.empty(),
                Map.of(),
                snapshots -> Files.writeString(snapshots.resolve("whole"), "w"));

        try (DataDirectory held = DataDirectory.open(root, "c1", NODE)) {
            assertThat(held.snapshots()).isDirectoryContaining("glob:**whole");
            assertThat(held.snapshots()).isDirectoryNotContaining("glob:**half");
        }
    }

    private static void assertRejected(ThrowingCallable attempt, DirectoryProblem reason, String message) {
        assertThatExceptionOfType(DataDirectoryException.class)
                .isThrownBy(attempt)
                .withMessageContaining(message)
                .extracting(DataDirectoryException::reason)
                .isEqualTo(reason);
    }
}
