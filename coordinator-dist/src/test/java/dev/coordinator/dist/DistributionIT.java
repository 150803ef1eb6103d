package dev.coordinator.dist;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.dist.Unpacked.Ended;
import dev.coordinator.testing.FreePorts;
import dev.coordinator.testing.InstalledTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The installed archive contains all files, and its programs run where it is unpacked. */
@Timeout(value = 5, unit = java.util.concurrent.TimeUnit.MINUTES)
final class DistributionIT {

    private static final Pattern LINK = Pattern.compile("\\]\\(([^)#\\s]+)(?:#[^)]*)?\\)");

    @TempDir
    private static Path scratch;

    private static Unpacked product;

    @BeforeAll
    static void unpack() throws Exception {
        product = new Unpacked(scratch);
    }

    @ParameterizedTest
    @ValueSource(strings = {"coordctl", "coordinator-server"})
    void programsRunThroughALinkAndPrintTheirVersion(String name) throws Exception {
        Path link = Files.createSymbolicLink(scratch.resolve(name), product.file("bin/" + name));

        Ended ended = product.run(link.toString(), "--version");

        assertThat(ended).isEqualTo(new Ended(0, name + " " + product.version() + "\n"));
    }

    @Test
    void serverRunsAndStopsGracefully() throws Exception {
        List<Integer> ports = FreePorts.draw(2);
        Path log = scratch.resolve("dev.log");
        Process server = product.start(
                log,
                product.file("bin/coordinator-server").toString(),
                "dev",
                "--api-port",
                ports.get(0).toString(),
                "--raft-port",
                ports.get(1).toString(),
                "--http-port",
                "0",
                "--data",
                scratch.resolve("data").toString());
        try {
            Ended granted = checkIn("127.0.0.1:" + ports.get(0));

            assertThat(granted.status()).as(Files.readString(log)).isZero();
            assertThat(granted.output()).contains("primary");
        } finally {
            server.destroy();
            if (!server.waitFor(40, SECONDS)) {
                server.destroyForcibly().waitFor();
            }
        }
        assertThat(server.exitValue()).as(Files.readString(log)).isEqualTo(143);
        assertThat(log).content().contains("event=started", "event=stopped");
    }

    /** Repeats a check-in until the server responds, up to 60 times. */
    private static Ended checkIn(String endpoint) throws Exception {
        Ended ended = new Ended(-1, "");
        for (int attempt = 0; attempt < 60 && ended.status() != 0; attempt++) {
            ended = product.run(
                    product.file("bin/coordctl").toString(),
                    "--endpoints",
                    endpoint,
                    "check-in",
                    "orders",
                    "app-1",
                    "--exit-role");
        }
        return ended;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "share/man/man1/coordctl.1",
                "share/man/man1/coordinator-server.1",
                "share/man/man1/coordctl-cluster-add.1",
                "share/bash-completion/completions/coordctl",
                "share/zsh/site-functions/_coordctl",
                "share/fish/vendor_completions.d/coordctl.fish",
                "deploy/coordinator.example.yaml",
                "deploy/balancers/haproxy.cfg",
                "clients/python/pyproject.toml",
                "docs/operate/cluster.md",
                "docs/reference/configuration.md",
                "docs/reference/coordctl.md",
                "README.md",
                "CHANGELOG.md",
                "LICENSE"
            })
    void archiveContainsTheAccompanyingFiles(String name) {
        assertThat(product.file(name)).isNotEmptyFile();
    }

    @Test
    void theReadmeBeginsWithCommandsOfTheArchive() throws Exception {
        assertThat(Files.readString(product.file("README.md")))
                .contains("```sh\nbin/coordinator-server dev", "## Guarantees and limits")
                .doesNotContain("quickstart.sh", "deploy/bin", "mvn ");
    }

    /** Code generators include google/protobuf themselves. */
    @Test
    void importsOfTheProtosAreInTheirFolder() throws Exception {
        Path folder = product.file("coordinator-proto/src/main/protobuf");
        List<Path> protos;
        try (Stream<Path> files = Files.walk(folder)) {
            protos = files.filter(file -> file.toString().endsWith(".proto")).toList();
        }
        List<String> imports = new ArrayList<>();
        for (Path proto : protos) {
            Pattern.compile("(?m)^import (?:public )?\"([^\"]+)\";")
                    .matcher(Files.readString(proto))
                    .results()
                    .map(found -> found.group(1))
                    .filter(name -> !name.startsWith("google/protobuf/"))
                    .forEach(imports::add);
        }

        assertThat(imports)
                .contains("google/api/annotations.proto", "google/rpc/status.proto")
                .allSatisfy(name -> assertThat(folder.resolve(name)).isNotEmptyFile());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "coordinator-server.service",
                "coordctl-agent.service",
                "coordctl-run@.service",
                "coordctl-cron@.service"
            })
    void systemdUnitsAreValid(String name) throws Exception {
        Path unit = product.file("deploy/systemd/" + name);
        assertThat(unit).isNotEmptyFile();
        Path analyzer = InstalledTools.require("systemd-analyze");
        Path here = Files.createDirectories(scratch.resolve("units")).resolve(name);
        Files.writeString(
                here,
                Files.readString(unit)
                        .replace("/opt/coordinator", product.file("").toString()));

        assertThat(product.run(analyzer.toString(), "verify", "--man=no", here.toString()))
                .isEqualTo(new Ended(0, ""));
    }

    @Test
    void theNodeRunsInASandbox() throws Exception {
        Path analyzer = InstalledTools.require("systemd-analyze");
        String unit = product.file("deploy/systemd/coordinator-server.service").toString();

        Ended ended = product.run(analyzer.toString(), "security", "--offline=yes", "--threshold=20", unit);

        assertThat(ended.status()).as(ended.output()).isZero();
    }

    @Test
    void everyLinkOfItsDocumentsHasATarget() throws IOException {
        List<Path> documents;
        try (Stream<Path> files = Files.walk(product.file(""))) {
            documents = files.filter(file -> file.toString().endsWith(".md")).toList();
        }
        List<String> links = new ArrayList<>();
        List<String> broken = new ArrayList<>();
        for (Path document : documents) {
            for (String link : links(document)) {
                Path target = document.resolveSibling(link).normalize();
                links.add(link);
                if (!Files.exists(target)) {
                    broken.add(document.getFileName() + " -> " + link);
                }
            }
        }

        assertThat(links).hasSizeGreaterThan(100);
        assertThat(broken).isEmpty();
    }

    /** Returns the relative links of a document, without fragments. */
    private static List<String> links(Path document) throws IOException {
        return LINK.matcher(Files.readString(document))
                .results()
                .map(found -> found.group(1))
                .filter(link -> !link.contains("://"))
                .toList();
    }

    /** The archive doesn't depend on the time, machine or user of the build, so builds are reproducible. */
    @Test
    void everyEntryHasTheSameTimeAndBelongsToRoot() throws Exception {
        Ended listed = product.run(
                "env",
                "TZ=UTC",
                "LC_ALL=C",
                "tar",
                "--full-time",
                "-tvzf",
                product.archive().toString());

        assertThat(listed.status()).isZero();
        assertThat(listed.output().lines())
                .hasSizeGreaterThan(100)
                .allMatch(line ->
                        line.matches("[-d]rw[-x]r-[-x]r-[-x] root/root +\\d+ 2026-01-01 00:00:00 coordinator-.*"));
    }
}
