package dev.coordinator.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.TestNode;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Where a node unpacks native libraries. */
@Tag("operations")
final class NativeLibrariesIT {

    @TempDir
    Path folder;

    @Test
    void killedNodeLeavesNoFilesInTheTemporaryFolder() throws Exception {
        Path temporary = Files.createDirectory(folder.resolve("tmp"));

        try (TestNode node = ClusterSpec.nodes(1)
                .withRaftTls(new TestAuthority("An authority"))
                .withJavaOptions("-Djava.io.tmpdir=" + temporary)
                .startOne(folder)) {
            assertThat(node.isAlive()).isTrue();
        }

        assertThat(temporary).isEmptyDirectory();
        assertThat(folder.resolve("n0").resolve("native")).isNotEmptyDirectory();
    }
}
