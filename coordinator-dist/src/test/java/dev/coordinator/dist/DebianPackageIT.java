package dev.coordinator.dist;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.dist.Unpacked.Ended;
import dev.coordinator.testing.InstalledTools;
import java.io.File;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Contents of the .deb files. {@code host-tests/run} installs them. */
final class DebianPackageIT {

    private static final String CONFIGURATION = "etc/coordinator/coordinator.yaml";
    private static final String NEEDRESTART = "etc/needrestart/conf.d/coordinator.conf";
    private static final String FIRST_JAVA_FOLDER = " in /usr/lib/jvm/* ";

    @TempDir
    private Path scratch;

    @Test
    void packageIsComplete() throws Exception {
        InstalledTools.require("dpkg-deb");
        Path deb = built("coordinator");
        Unpacked product = new Unpacked(scratch);
        Path root = scratch.resolve("root");
        assertThat(product.run("dpkg-deb", "--raw-extract", deb.toString(), root.toString()))
                .isEqualTo(new Ended(0, ""));

        assertThat(root.resolve("DEBIAN/conffiles")).hasContent("/" + CONFIGURATION + "\n/" + NEEDRESTART);
        assertThat(root.resolve(NEEDRESTART)).isNotEmptyFile();
        for (String script : List.of("postinst", "prerm", "postrm")) {
            Path file = root.resolve("DEBIAN").resolve(script);
            assertThat(file).isExecutable();
            assertThat(product.run("sh", "-n", file.toString())).isEqualTo(new Ended(0, ""));
        }
        assertThat(product.run("dpkg-deb", "--contents", deb.toString())
                        .output()
                        .lines())
                .allMatch(line -> line.matches("[-dl]rw[-x]r[-w][-x]r[-w][-x] root/root .* \\./.*"));

        Ended checked = product.run(
                root.resolve("usr/bin/coordinator-server").toString(),
                "check",
                "--config",
                root.resolve(CONFIGURATION).toString());
        assertThat(checked).isEqualTo(new Ended(0, "The configuration of node local of cluster local is valid.\n"));
        assertThat(product.run(root.resolve("usr/bin/coordctl").toString(), "--version")
                        .status())
                .isZero();

        String unit = Files.readString(root.resolve("usr/lib/systemd/system/coordinator-server.service"));
        List<String> paths = Pattern.compile("/usr/share/[\\w./-]+")
                .matcher(unit)
                .results()
                .map(found -> found.group().substring(1))
                .toList();
        assertThat(paths)
                .hasSizeGreaterThan(1)
                .allSatisfy(path -> assertThat(root.resolve(path)).exists());
    }

    @Test
    void packageOfAHostHasAllUnitsOfCoordctlAndNoNode() throws Exception {
        InstalledTools.require("dpkg-deb");
        Unpacked product = new Unpacked(scratch);
        Path root = scratch.resolve("root");
        assertThat(product.run("dpkg-deb", "--raw-extract", built("coordctl").toString(), root.toString()))
                .isEqualTo(new Ended(0, ""));

        assertThat(root.resolve("usr/lib/systemd/system").toFile().list())
                .containsExactlyInAnyOrder(
                        "coordctl-agent.service",
                        "coordctl-backup@.service",
                        "coordctl-backup@.timer",
                        "coordctl-cron@.service",
                        "coordctl-doctor@.service",
                        "coordctl-doctor@.timer",
                        "coordctl-renew@.service",
                        "coordctl-renew@.timer",
                        "coordctl-run@.service",
                        "coordctl-service@.service",
                        "coordinator.slice.d",
                        "coordinator-.slice.d");
        assertThat(root.resolve("DEBIAN/conffiles")).hasContent("/" + NEEDRESTART);
        assertThat(root.resolve("usr/share/coordinator/host-units")).isNotEmptyFile();
        assertThat(root.resolve("usr/share/coordinator/lib").toFile().list())
                .filteredOn(name -> !name.startsWith("guard-"))
                .containsExactly("coordctl.jar");
        assertThat(root.resolve("usr/share/coordinator/lib/coordctl.jar"))
                .as("the name without which the packages of 2.0.0 refuse the way back")
                .content(StandardCharsets.ISO_8859_1)
                .matches(bytes -> bytes.contains("dev/coordinator/cli/compose/stop-outside-gate.sh"));
        assertThat(root.resolve("usr/share/coordinator/lib")
                        .toFile()
                        .listFiles((folder, name) -> name.startsWith("guard-")))
                .isNotEmpty()
                .allMatch(folder -> new File(folder, "primary-guard").canExecute());
        assertThat(root.resolve("usr/bin").toFile().list()).containsExactly("coordctl");
        assertThat(product.run(root.resolve("usr/bin/coordctl").toString(), "--version")
                        .status())
                .isZero();
    }

    /** The streams keep the jar open, as a running coordctl does. */
    @ParameterizedTest
    @ValueSource(strings = {"coordinator", "coordctl"})
    void anUpgradeIsRefusedWhileAReleaseBefore200IsInstalledOrRuns(String name) throws Exception {
        InstalledTools.require("dpkg-deb");
        Unpacked product = new Unpacked(scratch);
        Path root = scratch.toRealPath().resolve("root");
        assertThat(product.run("dpkg-deb", "--raw-extract", built(name).toString(), root.toString()))
                .isEqualTo(new Ended(0, ""));
        Path jar = root.resolve("usr/share/coordinator/lib/coordctl.jar");
        Path present = Files.move(jar, scratch.resolve("present.jar"));
        Path old = Files.writeString(scratch.resolve("old.jar"), "dev/coordinator/cli/Main.class");
        Path script = root.resolve("DEBIAN/preinst");
        Files.writeString(
                script,
                Files.readString(script)
                        .replace("jar=/usr/", "jar='" + root + "'/usr/")
                        .replace(FIRST_JAVA_FOLDER, " in '" + System.getProperty("java.home") + "' "));
        String preinst = script.toString();
        Ended passed = new Ended(0, "");

        assertThat(product.run(preinst, "install")).as("first installation").isEqualTo(passed);

        Files.copy(old, jar);
        assertRefused(product.run(preinst, "upgrade"), "This machine has");
        assertRefused(product.run(preinst, "install"), "This machine has"); // In place of the other package.
        assertThat(product.run(preinst, "abort-upgrade")).isEqualTo(passed);

        try (InputStream _ = Files.newInputStream(jar)) {
            Files.copy(present, jar, StandardCopyOption.REPLACE_EXISTING);
            assertRefused(
                    product.run(preinst, "upgrade"),
                    "process " + ProcessHandle.current().pid());
        }
        try (InputStream _ = Files.newInputStream(jar)) {
            assertThat(product.run(preinst, "upgrade")).as("after the restart").isEqualTo(passed);
            Files.copy(present, jar, StandardCopyOption.REPLACE_EXISTING);
            assertThat(product.run(preinst, "upgrade")).as("reinstallation").isEqualTo(passed);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"coordinator", "coordctl", "coordinator-unpacked-java"})
    void aPackageRefusesAMachineWhoseUnitsWouldFindNoJava25(String name) throws Exception {
        InstalledTools.require("dpkg-deb");
        Unpacked product = new Unpacked(scratch);
        Path control = scratch.resolve("control");
        assertThat(product.run("dpkg-deb", "--control", built(name).toString(), control.toString()))
                .isEqualTo(new Ended(0, ""));
        Path script = control.resolve("preinst");
        Files.writeString(
                script,
                Files.readString(script)
                        .replaceAll(" (/(usr|opt|Library)/\\S*\\*)", " " + scratch + "$1")
                        .replace("rest=${PATH:-}:", "rest="));

        Ended refused = product.run(script.toString(), "upgrade"); // The caller's JAVA_HOME has a Java 25.
        Ended undone = product.run(script.toString(), "abort-upgrade");
        Files.createSymbolicLink(
                Files.createDirectories(scratch.resolve("usr/lib/jvm")).resolve("jdk-25"),
                Path.of(System.getProperty("java.home")));

        assertThat(refused.status()).isOne();
        assertThat(refused.output()).contains("needs Java 25", "https://adoptium.net");
        assertThat(undone).isEqualTo(new Ended(0, ""));
        assertThat(product.run(script.toString(), "upgrade")).isEqualTo(new Ended(0, ""));
    }

    private static void assertRefused(Ended ended, String cause) {
        assertThat(ended.status()).isEqualTo(1);
        assertThat(ended.output()).contains(cause, "install 2.0.0 first");
    }

    private static Path built(String name) throws Exception {
        try (Stream<Path> files = Files.list(Path.of("target"))) {
            List<Path> packages = files.filter(file -> file.toString().matches(".*/" + name + "_.*\\.deb"))
                    .toList();
            assertThat(packages).hasSize(1);
            return packages.get(0).toAbsolutePath();
        }
    }
}
