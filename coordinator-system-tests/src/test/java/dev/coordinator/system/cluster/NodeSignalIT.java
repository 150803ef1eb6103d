package dev.coordinator.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.TestNode;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NodeSignalIT {

    @Test
    void usr2WritesNoFileAndStopsNothingButTermDoes(@TempDir Path folder) throws Exception {
        try (TestNode node = ClusterSpec.nodes(1).startOne(folder)) {
            Path workingDirectory = Path.of(
                            "/proc", Long.toString(node.process().handle().pid()), "cwd")
                    .toRealPath();

            node.process().signal("USR2");

            await("the signal").until(() -> node.output().contains("signal-ignored"));
            assertThat(workingDirectory).isDirectoryNotContaining("glob:**/{node,thread_pool}_*.log*");
            assertThat(node.status()).isPresent();
            assertThat(node.process().stop()).isEqualTo(143);
        }
    }
}
