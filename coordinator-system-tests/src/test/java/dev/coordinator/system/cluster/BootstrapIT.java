package dev.coordinator.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.server.node.CommandRun;
import dev.coordinator.server.node.DevCommand.TemporaryFolder;
import dev.coordinator.server.node.command.ServerExitStatus;
import dev.coordinator.server.raft.DataDirectory;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.NodeCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Creation of a first data directory while other nodes of the cluster are running. */
final class BootstrapIT {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    Path folder;

    private NodeCluster nodes;

    @BeforeEach
    void start() throws Exception {
        nodes = ClusterSpec.nodes(3).start(folder);
    }

    @AfterEach
    void stop() throws Exception {
        nodes.stop();
    }

    @Test
    void nodeThatLostItsDiskIsRejectedAndAnExistingFolderIsUnchanged() throws Exception {
        await().atMost(PATIENCE).until(() -> publishedKeys() == 3);
        nodes.awaitCaughtUp();
        nodes.kill(2);
        Path data = folder.resolve("n2");
        new TemporaryFolder(data).delete();

        assertThat(bootstrap(2)).isEqualTo(ServerExitStatus.DATA_REFUSED);
        assertThat(bootstrap(2, "--if-needed")).isEqualTo(ServerExitStatus.DATA_REFUSED);

        assertThat(DataDirectory.hasData(data)).isFalse();
        assertThat(Files.readString(folder.resolve("bootstrap.log"))).contains("\"Replace a node\"");
        assertThat(bootstrap(1, "--if-needed")).isEqualTo(ServerExitStatus.OK);
        assertThat(bootstrap(1)).isEqualTo(ServerExitStatus.DATA_REFUSED);
    }

    private int bootstrap(int node, String... more) throws Exception {
        String[] command = new String[3 + more.length];
        command[0] = "bootstrap";
        command[1] = "--config";
        command[2] = folder.resolve("n" + node + ".yaml").toString();
        System.arraycopy(more, 0, command, 3, more.length);
        return CommandRun.logged(folder.resolve("bootstrap.log"), command);
    }

    private int publishedKeys() throws Exception {
        String keys = nodes.node(0).rest().text("/.well-known/jwks.json");
        return keys.split("\"kid\"", -1).length - 1;
    }
}
