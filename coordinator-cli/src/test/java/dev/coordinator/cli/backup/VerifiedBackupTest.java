package dev.coordinator.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import dev.coordinator.cli.RandomDamage;
import dev.coordinator.cli.backup.VerifiedBackup.InvalidBackupException;
import dev.coordinator.command.text.TextLayout;
import dev.coordinator.common.backup.BackupFraming;
import dev.coordinator.testing.SearchDepth;
import dev.coordinator.v1.BackupEnd;
import dev.coordinator.v1.BackupHeader;
import dev.coordinator.v1.BackupPart;
import dev.coordinator.v1.BackupRecord;
import dev.coordinator.v1.BackupSource;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Any content of a file is a complete backup, or is rejected. */
@Tag("search")
final class VerifiedBackupTest {

    private static final int ROUNDS = SearchDepth.times(500);

    @TempDir
    private Path directory;

    private final RandomDamage randomDamage = new RandomDamage();

    @Test
    void everyChangedFileIsRejected() throws Exception {
        byte[] good = framed(records());
        assertThat(isWhole(good)).isTrue();

        for (int round = 0; round < ROUNDS; round++) {
            byte[] changed = randomDamage.changed(good);
            assertThat(isWhole(changed)).isEqualTo(Arrays.equals(good, changed));
        }
    }

    /** A faulty program could write such records. */
    @Test
    void changedRecordsWithValidChecksumsAreValidated() throws Exception {
        int whole = 0;
        for (int round = 0; round < ROUNDS; round++) {
            List<byte[]> records = records();
            int changed = round % records.size();
            records.set(changed, randomDamage.changed(records.get(changed)));
            whole += isWhole(framed(records)) ? 1 : 0;
        }
        assertThat(whole).isBetween(1, ROUNDS / 2);
    }

    @Test
    void headerThatARestoreRefusesIsRejected() throws Exception {
        for (BackupHeader.Builder header :
                List.of(header().clearSource(), header().setNodeId("n 1"), header().setHighestEpoch((1L << 53) - 1))) {
            assertThat(isWhole(framed(records(header)))).as("%s", header).isFalse();
        }
    }

    @Test
    void timeOfALeaderThatWasAheadIsNotShownAsTheNewestEntry() throws Exception {
        assertThat(description(1_800_000_001)).contains("Newest entry   2027-01-15T08:00:01");
        assertThat(description(1_800_086_400)).contains("unknown: a leader's clock once showed 2027-01-16T08:00:00");
    }

    private String description(long newestSeconds) throws Exception {
        byte[] content =
                framed(records(header().setSavedTime(Timestamp.newBuilder().setSeconds(1_800_000_000))
                        .setNewestTime(Timestamp.newBuilder().setSeconds(newestSeconds))));
        VerifiedBackup backup = VerifiedBackup.verify(Files.write(directory.resolve("state.backup"), content));
        return String.join("\n", backup.describe(ZoneOffset.UTC).lines(TextLayout.NONE));
    }

    private static BackupHeader.Builder header() {
        return BackupHeader.newBuilder()
                .setFormat(1)
                .setClusterId("c1")
                .setNodeId("n1")
                .setSource(BackupSource.BACKUP_SOURCE_QUORUM);
    }

    private boolean isWhole(byte[] content) throws IOException {
        try {
            VerifiedBackup.verify(Files.write(directory.resolve("state.backup"), content));
            return true;
        } catch (InvalidBackupException refused) {
            return false;
        }
    }

    private static List<byte[]> records() throws Exception {
        return records(header());
    }

    private static List<byte[]> records(BackupHeader.Builder header) throws Exception {
        ByteString data = ByteString.copyFrom("the state", StandardCharsets.US_ASCII);
        byte[] digest = MessageDigest.getInstance("SHA-256").digest(data.toByteArray());
        return Arrays.asList(
                BackupRecord.newBuilder().setHeader(header).build().toByteArray(),
                BackupRecord.newBuilder()
                        .setPart(BackupPart.newBuilder().setData(data))
                        .build()
                        .toByteArray(),
                BackupRecord.newBuilder()
                        .setEnd(BackupEnd.newBuilder().setBytes(data.size()).setSha256(ByteString.copyFrom(digest)))
                        .build()
                        .toByteArray());
    }

    private static byte[] framed(List<byte[]> records) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        BackupFraming.writeMagic(out);
        for (byte[] record : records) {
            CRC32C crc = new CRC32C();
            crc.update(record);
            out.writeInt(record.length);
            out.write(record);
            out.writeInt((int) crc.getValue());
        }
        return bytes.toByteArray();
    }
}
