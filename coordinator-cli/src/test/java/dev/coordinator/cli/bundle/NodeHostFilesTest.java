package dev.coordinator.cli.bundle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.cli.bundle.BundleCommand.NodeHostFiles;
import dev.coordinator.testing.FullTier;
import dev.coordinator.testing.ManualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@FullTier("starts a shell script in place of journalctl")
class NodeHostFilesTest {

    @TempDir
    private Path folder;

    @Test
    void theEndOfTheUnitsJournalIsRead() throws IOException {
        journalctl("echo \"$@\"");

        assertThat(host().journal()).isEqualTo("-q --no-pager -u coordinator-server -n 10000\n");
    }

    @Test
    void aFailingJournalctlIsAnError() throws IOException {
        journalctl("exit 1");

        assertThatThrownBy(host()::journal).isInstanceOf(IOException.class).hasMessageContaining("coordinator-server");
    }

    private NodeHostFiles host() {
        return new NodeHostFiles(new ManualTime(), folder, "/nonexistent::" + folder);
    }

    private void journalctl(String line) throws IOException {
        Path script = Files.writeString(folder.resolve("journalctl"), "#!/bin/sh\n" + line + "\n");
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    }
}
