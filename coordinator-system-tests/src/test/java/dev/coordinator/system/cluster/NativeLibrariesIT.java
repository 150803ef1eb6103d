package dev.coordinator.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.system.harness.LoneNode;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Where a node unpacks native libraries. */
final class NativeLibrariesIT {

    @TempDir
    Path folder;

    @Test
    void killedNodeLeavesNoFilesInTheTemporaryFolder() throws Exception {
        Path temporary = Files.createDirectory(folder.resolve("tmp"));

        try (LoneNode node = new LoneNode(folder, "-Xmx256m -Djava.io.tmpdir=" + temporary, "")) {
            assertThat(node.isAlive()).isTrue();
        }

        assertThat(temporary).isEmptyDirectory();
        assertThat(folder.resolve("data").resolve("native")).isNotEmptyDirectory();
    }
}
