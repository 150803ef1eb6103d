package dev.coordinator.server.api.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LastBackupTest {

    @TempDir
    private Path data;

    @Test
    void aBackupByHandKeepsTheMaximumAgeAcrossARestart() throws IOException {
        new LastBackup(data).confirm(5_000, OptionalLong.of(60_000));
        new LastBackup(data).confirm(9_000, OptionalLong.empty());

        assertThat(new LastBackup(data).savedSeconds()).isEqualTo(9);
        assertThat(new LastBackup(data).maxAgeSeconds()).isEqualTo(60);
    }

    @Test
    void aDamagedFileCountsAsNoBackup() throws IOException {
        Files.writeString(data.resolve("last-backup"), "saved_ms=");

        assertThat(new LastBackup(data).get()).isEmpty();
    }
}
