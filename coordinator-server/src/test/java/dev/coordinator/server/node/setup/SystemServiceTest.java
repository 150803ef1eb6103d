package dev.coordinator.server.node.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.server.node.setup.SystemService.ProgramResult;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The user and the unit of a node, in a file system of the test. {@code host-tests/run} uses real machines. */
final class SystemServiceTest {

    private static final String UNIT = "systemd/system/coordinator-server.service";

    @TempDir
    private Path root;

    private final List<String> commands = new ArrayList<>();
    private final Set<String> failing = new HashSet<>();
    private final StringWriter out = new StringWriter();

    private SystemService service(String folder) throws IOException {
        Path archive = root.resolve(folder);
        Files.writeString(
                Files.createDirectories(archive.resolve("deploy/systemd")).resolve("coordinator-server.service"),
                "unit");
        Files.writeString(
                Files.createDirectories(archive.resolve("deploy/needrestart")).resolve("coordinator.conf"), "rules");
        return new SystemService(
                root,
                archive,
                Map.of("JAVA_HOME", "/opt/java"),
                command -> {
                    commands.add(String.join(" ", command));
                    return new ProgramResult(!failing.contains(String.join(" ", command)), "");
                },
                new PrintWriter(out));
    }

    @Test
    void theArchiveGetsAUserAUnitAndLinks() throws Exception {
        failing.add("id coordinator");
        Files.createDirectories(root.resolve("run/systemd/system"));
        SystemService service = service("opt/coordinator-9");

        service.prepare();
        service.start();

        assertThat(commands)
                .anyMatch(command -> command.startsWith("useradd --system"))
                .endsWith(
                        "systemctl enable coordinator-server.service", "systemctl restart coordinator-server.service");
        assertThat(root.resolve("etc/" + UNIT)).hasContent("unit");
        assertThat(root.resolve("etc/needrestart/conf.d/coordinator.conf")).hasContent("rules");
        assertThat(Files.readSymbolicLink(root.resolve("opt/coordinator")))
                .isEqualTo(root.resolve("opt/coordinator-9"));
        assertThat(root.resolve("usr/local/bin/coordctl")).isSymbolicLink();
        assertThat(root.resolve("etc/coordinator/environment")).hasContent("JAVA_HOME=\"/opt/java\"");
    }

    @Test
    void whatAPackageHasCreatedStays() throws Exception {
        Files.createDirectories(root.resolve("usr/lib/systemd/system"));
        Files.createFile(root.resolve("usr/lib/" + UNIT));

        service("usr/share/coordinator").prepare();

        assertThat(commands).noneMatch(command -> command.startsWith("useradd"));
        assertThat(root.resolve("etc")).doesNotExist();
        assertThat(root.resolve("opt")).doesNotExist();
    }

    @Test
    void aConfiguredNodeIsEnabledIfItHasAUnit() throws Exception {
        Files.createDirectories(root.resolve("run/systemd/system"));
        SystemService service = service("usr/share/coordinator");
        service.enableIfInstalled();
        assertThat(commands).isEmpty();

        Files.createDirectories(root.resolve("usr/lib/systemd/system"));
        Files.createFile(root.resolve("usr/lib/" + UNIT));
        service.enableIfInstalled();

        assertThat(commands).containsExactly("systemctl enable coordinator-server.service");
    }

    @Test
    void anArchiveThatTheServiceCouldNotReadIsRefused() throws IOException {
        assertThatThrownBy(service("root/coordinator-9")::prepare).hasMessageContaining("Unpack the archive in /opt");

        assertThat(commands).isEmpty();
    }

    @Test
    void aNodeThatDoesNotStartIsAnError() throws Exception {
        SystemService service = service("opt/coordinator-9");
        service.start();
        assertThat(out.toString()).contains("systemd isn't running here");

        Files.createDirectories(root.resolve("run/systemd/system"));
        failing.add("systemctl restart coordinator-server.service");
        assertThatThrownBy(service::start).hasMessageContaining("journalctl");
    }
}
