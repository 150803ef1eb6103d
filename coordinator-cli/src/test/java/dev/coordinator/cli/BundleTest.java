package dev.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.cli.CliRunner.Result;
import dev.coordinator.command.FakeNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The command as a whole without a cluster; what a cluster contributes is in {@code BundleCollectorTest}. */
class BundleTest {

    @RegisterExtension
    final GoldenFiles golden = new GoldenFiles();

    private final CliRunner cli = new CliRunner().with("COORDCTL_ENDPOINTS", FakeNode.nowhere());

    @TempDir
    Path folder;

    @Test
    void aBundleIsMadeWithTheHostsFilesWhenNoNodeResponds() throws IOException {
        Path out = folder.resolve("b.zip");
        Path config = Files.writeString(folder.resolve("n1.yaml"), "node:\n  id: n1\ntoken: abc\n");
        Path log = Files.writeString(folder.resolve("n1.log"), "event=started\n");

        Result result = cli.run(
                "debug", "bundle", "--out", out.toString(), "--config", config.toString(), "--log", log.toString());

        assertThat(result.status()).isZero();
        assertThat(result.err()).contains("pools.json");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(out)))
                .isEqualTo("rw-------");
        try (ZipFile zip = new ZipFile(out.toFile())) {
            assertThat(text(zip, "node/configuration.yaml"))
                    .startsWith("node:\n  id: n1\ntoken: ")
                    .doesNotContain("abc");
            assertThat(text(zip, "node/log.txt")).isEqualTo("event=started\n");
            assertThat(text(zip, "doctor.txt")).contains("problem");
            assertThat(text(zip, "version.txt")).startsWith("coordctl 1.2.3\n");
            assertThat(text(zip, "README.txt")).contains("doctor.txt");
        }
    }

    @Test
    void standardOutputReceivesOnlyTheBundle() throws IOException {
        Result result = cli.run("debug", "bundle", "--out", "-");

        assertThat(result.status()).isZero();
        assertThat(result.out()).isEmpty();
        try (ZipFile zip = new ZipFile(
                Files.write(folder.resolve("b.zip"), cli.binaryOut()).toFile())) {
            assertThat(text(zip, "README.txt")).contains("doctor.txt");
        }
    }

    @Test
    void onANodesHostTheDefaultFilesAreIncludedAndMissingOnesAreListed() throws IOException {
        Path out = folder.resolve("b.zip");
        Path config = folder.resolve("etc/coordinator/coordinator.yaml");
        Files.createDirectories(config.getParent());
        Files.writeString(config, "node:\n  id: n1\n");

        Result result = cli.withRoot(folder).run("debug", "bundle", "--out", out.toString());

        assertThat(result.status()).isZero();
        assertThat(result.err()).contains("node/log.txt", "--log");
        try (ZipFile zip = new ZipFile(out.toFile())) {
            assertThat(text(zip, "node/configuration.yaml")).isEqualTo("node:\n  id: n1\n");
            assertThat(text(zip, "README.txt")).contains("node/configuration.yaml", config.toString(), "node/log.txt");
        }
    }

    @Test
    void anExistingFileIsNeverReplacedAndAMissingInputIsAnError() throws IOException {
        Path out = Files.writeString(folder.resolve("b.zip"), "mine");

        golden.check(2, cli.run("-q", "debug", "bundle", "--out", out.toString()));
        assertThat(out).hasContent("mine");
        golden.check(
                2, cli.run("debug", "bundle", "--config", folder.resolve("none").toString()));
        golden.check(
                1,
                cli.run(
                        "-q",
                        "debug",
                        "bundle",
                        "--out",
                        folder.resolve("none/b.zip").toString()));
    }

    private static String text(ZipFile zip, String name) throws IOException {
        return new String(zip.getInputStream(zip.getEntry(name)).readAllBytes(), StandardCharsets.UTF_8);
    }
}
