package dev.coordinator.system.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.testing.InstalledTools;
import dev.coordinator.testing.PastRelease;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code buf breaking} finds no change of the protobuf files that could break a client or the data of the latest release. */
@Timeout(120)
final class ProtobufCompatibilityIT {

    private static final Path MODULE = Path.of("..", "coordinator-proto");
    private static final Path RELEASED = Path.of("src/test/api").toAbsolutePath();

    private record Verdict(int status, String output) {}

    @Test
    void nothingBreaks() throws Exception {
        assertThat(compareWithRelease(MODULE)).isEqualTo(new Verdict(0, ""));
    }

    @Test
    void aRenamedFieldIsFound(@TempDir Path copy) throws Exception {
        for (String part : List.of("buf.yaml", "src/main/protobuf", "target/imported-protos")) {
            try (Stream<Path> files = Files.walk(MODULE.resolve(part))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    Path to = copy.resolve(MODULE.relativize(file));
                    Files.createDirectories(to.getParent());
                    Files.copy(file, to);
                }
            }
        }
        Path lease = copy.resolve("src/main/protobuf/coordinator/v1/lease.proto");
        Files.writeString(lease, Files.readString(lease).replace("string unelectable_reason =", "string excuse ="));

        Verdict verdict = compareWithRelease(copy);

        assertThat(verdict.status()).isNotZero();
        assertThat(verdict.output()).contains("unelectable_reason", "excuse");
    }

    private static Verdict compareWithRelease(Path module) throws IOException, InterruptedException {
        String buf = InstalledTools.require("buf").toString();
        String released = RELEASED.resolve(PastRelease.latest().version())
                .resolve("protos.binpb")
                .toString();
        Process process = new ProcessBuilder(buf, "breaking", "src/main/protobuf", "--against", released)
                .directory(module.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Verdict(process.waitFor(), output);
    }
}
