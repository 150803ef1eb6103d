package dev.coordinator.server.node.setup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.server.cluster.HostPort;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.cluster.NodePlacement;
import dev.coordinator.server.cluster.StorageId;
import dev.coordinator.server.node.CommandRun;
import dev.coordinator.server.node.command.ServerExitStatus;
import dev.coordinator.server.raft.DataDirectory;
import dev.coordinator.server.raft.InitialSnapshot;
import dev.coordinator.server.raft.RaftNodeConfig;
import dev.coordinator.server.replication.codec.SnapshotCodec;
import dev.coordinator.testing.FreePorts;
import dev.coordinator.testing.ManualTime;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The recover command on the data of a surviving node: which survivors may continue as a new cluster. */
final class RecoverTest {

    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");

    @TempDir
    Path folder;

    private int portOfB = FreePorts.draw(1).get(0);

    @Test
    void dataOfAVoterIsRecovered() throws Exception {
        voter();

        assertThat(recover(folder.resolve("a.backup").toString(), "--confirm", "c1"))
                .isEqualTo(ServerExitStatus.OK);

        assertThat(Files.readString(output()))
                .contains("its log ends with entry 5 of term 1")
                .contains("    a  api 127.0.0.1:7400  raft 127.0.0.1:7401  voter, THIS NODE\n")
                .doesNotContain("WARNING");
        assertThat(folder.resolve("a.backup")).isNotEmptyFile();
    }

    @Test
    void theBackupGoesThroughALinkButNotToStandardOutput() throws Exception {
        voter();
        Path link = Files.createSymbolicLink(folder.resolve("latest"), Path.of("a.backup"));

        assertThat(recover("-", "--confirm", "c1")).isEqualTo(ServerExitStatus.USAGE);
        assertThat(folder.resolve("data/retired")).doesNotExist();

        assertThat(recover(link.toString(), "--confirm", "c1")).isEqualTo(ServerExitStatus.OK);
        assertThat(link).isSymbolicLink();
        assertThat(folder.resolve("a.backup")).isNotEmptyFile();
    }

    @Test
    void dataOfANodeWithoutAVoteIsRejectedUnlessForced() throws Exception {
        joining();
        Path file = folder.resolve("a.backup");

        assertThat(recover("--look")).isEqualTo(ServerExitStatus.OK);
        assertThat(Files.readString(output())).contains("WARNING: node a is not a voter");

        assertThat(recover(file.toString(), "--confirm", "c1")).isEqualTo(ServerExitStatus.DATA_REFUSED);
        assertThat(Files.readString(output())).contains("node a is not a voter", "--even-without-vote");
        assertThat(file).doesNotExist();
        assertThat(folder.resolve("data/retired")).doesNotExist();

        assertThat(recover(file.toString(), "--confirm", "c1", "--even-without-vote"))
                .isEqualTo(ServerExitStatus.OK);
        assertThat(file).isNotEmptyFile();
    }

    /** The others may be a majority from which this node is only disconnected. */
    @Test
    void recoveryIsRejectedWhileAnotherNodeResponds() throws Exception {
        voter();
        Path file = folder.resolve("a.backup");
        try (ServerSocket b = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            portOfB = b.getLocalPort();

            assertThat(recover(file.toString(), "--confirm", "c1")).isEqualTo(ServerExitStatus.DATA_REFUSED);
            assertThat(Files.readString(output())).contains("node b answers at 127.0.0.1:" + portOfB);
            assertThat(file).doesNotExist();
            assertThat(folder.resolve("data/retired")).doesNotExist();

            assertThat(recover(file.toString(), "--confirm", "c1", "--even-if-others-answer"))
                    .isEqualTo(ServerExitStatus.OK);
        }
    }

    /** Data directory of node a, which was a voter from the beginning. */
    private void voter() throws Exception {
        begin(A, folder.resolve("data"), Map.of(A, new HostPort("127.0.0.1", 7401)));
    }

    /** Data directory of node a, which was joining and has received the snapshot of b, the only voter. */
    private void joining() throws Exception {
        begin(B, folder.resolve("b"), Map.of(B, new HostPort("127.0.0.1", 7411)));
        DataDirectory.join(folder.resolve("data"), "c1", A, new StorageId(77), Map.of());
        Files.move(folder.resolve("b/snapshot"), folder.resolve("data/snapshot"));
    }

    private static void begin(NodeId node, Path data, Map<NodeId, HostPort> members) throws Exception {
        new InitialSnapshot(5, out -> SnapshotCodec.write(new LeaseStateMachine().snapshot(), out))
                .bootstrap(
                        new RaftNodeConfig(
                                "c1",
                                node,
                                data,
                                new HostPort("127.0.0.1", 7401),
                                members,
                                Optional.empty(),
                                Duration.ofSeconds(1),
                                Duration.ofMinutes(10),
                                1_000_000,
                                NodePlacement.NONE,
                                false),
                        Optional.empty(),
                        Map.of());
    }

    private int recover(String... arguments) throws Exception {
        Path configuration = Files.writeString(
                folder.resolve("a.yaml"),
                """
                node:
                  id: a
                  data_dir: DATA
                cluster:
                  id: c1
                  nodes:
                    - {id: a, raft: "127.0.0.1:7401", api: "127.0.0.1:7400"}
                    - {id: b, raft: "127.0.0.1:PORT", api: "127.0.0.1:7410"}
                """.replace("DATA", folder.resolve("data").toString()).replace("PORT", Integer.toString(portOfB)));
        return CommandRun.logged(
                output(),
                new ManualTime(),
                Stream.concat(Stream.of("recover", "--config", configuration.toString()), Stream.of(arguments))
                        .toArray(String[]::new));
    }

    private Path output() {
        return folder.resolve("output");
    }
}
