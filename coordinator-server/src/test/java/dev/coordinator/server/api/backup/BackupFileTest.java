package dev.coordinator.server.api.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.hash.Hashing;
import dev.coordinator.common.backup.BackupFraming;
import dev.coordinator.common.backup.RestoredClusterId;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.IncarnationId;
import dev.coordinator.lease.InstanceAttributes;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.StateSnapshot;
import dev.coordinator.server.api.backup.Backup.BackupMetadata;
import dev.coordinator.server.api.backup.BackupFile.BackupException;
import dev.coordinator.server.api.backup.BackupFile.LoadedBackup;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.v1.BackupRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reading and writing of backup files: a file is read completely or rejected with the reason. */
final class BackupFileTest {

    private static final long WALL = 1_800_000_000_000L;

    @TempDir
    Path folder;

    private Path file = Path.of("");

    @BeforeEach
    void choose() {
        file = folder.resolve("state.backup");
    }

    @Test
    void writtenBackupIsReadBack() throws IOException {
        Backup backup = backup(3);

        BackupFile.write(file, backup);

        assertThat(BackupFile.read(file).backup()).isEqualTo(backup);
        assertThat(folder.toFile().list()).containsExactly("state.backup");
    }

    @Test
    void largeStateIsReadBack() throws IOException {
        Backup backup = backup(3_000);
        List<BackupRecord> records = new ArrayList<>();
        List<Integer> progress = new ArrayList<>();
        BackupRecordWriter.write(backup, (record, pools) -> {
            records.add(record);
            progress.add(pools);
        });

        BackupFile.write(file, backup);

        assertThat(records).hasSizeGreaterThan(4);
        assertThat(records.stream().filter(BackupRecord::hasPart))
                .allMatch(record -> record.getPart().getData().size() <= BackupRecordWriter.MAX_PART_BYTES);
        assertThat(progress).isSorted().startsWith(0).endsWith(3_000);
        assertThat(BackupFile.read(file).backup()).isEqualTo(backup);
    }

    @Test
    void equalFilesHaveEqualFingerprintsAndOthersDiffer() throws IOException {
        Path copy = folder.resolve("copy");
        Path other = folder.resolve("other");
        BackupFile.write(file, backup(3));
        Files.copy(file, copy);
        BackupFile.write(other, backup(4));

        LoadedBackup stored = BackupFile.read(file);
        assertThat(BackupFile.read(copy).fingerprint()).isEqualTo(stored.fingerprint());
        assertThat(BackupFile.read(other).fingerprint()).isNotEqualTo(stored.fingerprint());
        assertThat(RestoredClusterId.of(stored.fingerprint(), 1, 0, false).digest())
                .matches("[0-9a-f]{16}")
                .isNotEqualTo(
                        RestoredClusterId.of(stored.fingerprint(), 1, 0, true).digest());
    }

    @Test
    void everyFlippedBitIsDetected() throws IOException {
        BackupFile.write(file, backup(1));
        byte[] whole = Files.readAllBytes(file);

        for (int bit = 0; bit < 8 * whole.length; bit++) {
            byte[] flipped = whole.clone();
            flipped[bit / 8] ^= (byte) (1 << bit % 8);
            Files.write(file, flipped);
            assertRejected("state.backup");
        }
    }

    @Test
    void everyTruncationIsDetected() throws IOException {
        BackupFile.write(file, backup(1));
        byte[] whole = Files.readAllBytes(file);

        for (int length = BackupFraming.MAGIC_BYTES; length < whole.length; length++) {
            Files.write(file, Arrays.copyOf(whole, length));
            assertRejected("is truncated after");
        }
        Files.write(file, Arrays.copyOf(whole, whole.length + 1));
        assertRejected("has data after its end");
    }

    @Test
    void otherFilesAreRejectedAsNoBackup() throws IOException {
        Files.writeString(file, "cluster:\n  id: c1\n");
        assertRejected("is not a backup of a coordinator");

        Files.writeString(file, "");
        assertRejected("is not a backup of a coordinator");
    }

    @Test
    void laterFormatIsRejectedWithItsNumber() throws IOException {
        changeHeader(record -> record.getHeaderBuilder().setFormat(2));

        assertRejected("has format 2, this release reads 1");
    }

    @Test
    void headerThatContradictsTheStateIsRejected() throws IOException {
        changeHeader(record -> record.getHeaderBuilder().setHighestEpoch(99));

        assertRejected("is inconsistent");
    }

    @Test
    void headerWithoutALogEntryIsRejected() throws IOException {
        changeHeader(record -> record.getHeaderBuilder().setLogIndex(0));

        assertRejected("must be above 0");
    }

    @Test
    void existingFileIsNotOverwritten() throws IOException {
        Files.writeString(file, "precious");

        assertThatThrownBy(() -> BackupFile.write(file, backup(1))).isInstanceOf(FileAlreadyExistsException.class);

        assertThat(file).hasContent("precious");
    }

    private interface Change {
        void make(BackupRecord.Builder record);
    }

    /** Replaces the header, with a matching checksum, as another release would write it. */
    private void changeHeader(Change change) throws IOException {
        BackupFile.write(file, backup(1));
        ByteBuffer whole = ByteBuffer.wrap(Files.readAllBytes(file));
        byte[] magic = new byte[BackupFraming.MAGIC_BYTES];
        whole.get(magic);
        byte[] header = new byte[whole.getInt()];
        whole.get(header);
        whole.getInt();
        BackupRecord.Builder record = BackupRecord.parseFrom(header).toBuilder();
        change.make(record);
        byte[] changed = record.build().toByteArray();
        ByteBuffer out = ByteBuffer.allocate(magic.length + 8 + changed.length + whole.remaining());
        out.put(magic)
                .putInt(changed.length)
                .put(changed)
                .putInt(Hashing.crc32c().hashBytes(changed).asInt())
                .put(whole);
        Files.write(file, out.array());
    }

    private void assertRejected(String message) {
        assertThatExceptionOfType(BackupException.class)
                .isThrownBy(() -> BackupFile.read(file))
                .withMessageContaining(message);
    }

    private static Backup backup(int pools) {
        return new Backup(
                new BackupMetadata(
                        "c1", new NodeId("n1"), BackupMetadata.BackupOrigin.QUORUM, 42, 3, WALL + 1, "1.2.3"),
                state(pools));
    }

    private static StateSnapshot state(int pools) {
        LeaseStateMachine machine = new LeaseStateMachine();
        List<Command> commands = IntStream.range(0, pools)
                .mapToObj(pool -> (Command) new Command.CheckIn(
                        new PoolName("pool-" + pool),
                        new InstanceId("a"),
                        IncarnationId.BARE,
                        List.of(),
                        0,
                        0,
                        InstanceAttributes.DEFAULT,
                        ReportedEpoch.UNSPECIFIED,
                        false,
                        true))
                .toList();
        machine.apply(new EntryTimestamp(new ClusterTime(1_000), WALL), commands, change -> {});
        return machine.snapshot();
    }
}
