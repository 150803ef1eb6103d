package dev.coordinator.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.node.command.ServerExitStatus;
import dev.coordinator.server.raft.DataDirectory;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Data directories that {@code dev --data} rejects. */
final class DevCommandTest {

    @TempDir
    Path folder;

    private final StringWriter output = new StringWriter();

    @Test
    void folderWithOtherFilesIsRejectedAndUnchanged() throws IOException {
        Files.writeString(folder.resolve("letter.txt"), "Dear reader");

        assertThat(dev()).isEqualTo(ServerExitStatus.USAGE);

        assertThat(output.toString())
                .startsWith("--data: " + folder + " contains other data than that of an earlier dev")
                .doesNotContain("bootstrap", "vote");
        assertThat(content()).containsExactly("letter.txt");
    }

    @Test
    void folderOfAClusterNodeIsRejected() throws IOException {
        DataDirectory.bootstrap(folder, "production", new NodeId("n1"));
        List<String> before = content();

        assertThat(dev()).isEqualTo(ServerExitStatus.USAGE);

        assertThat(output.toString()).startsWith("--data: " + folder + " contains other data");
        assertThat(content()).isEqualTo(before);
    }

    private int dev() {
        return new CommandLine(new DevCommand())
                .setErr(new PrintWriter(output, true))
                .execute("--data", folder.toString());
    }

    private List<String> content() throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.map(entry -> String.valueOf(entry.getFileName()))
                    .sorted()
                    .toList();
        }
    }
}
