package dev.coordinator.system.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.coordinator.common.io.ProcessUser;
import dev.coordinator.system.harness.ClusterFixture;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The output of a job that runs as another user, and of the daemon that it leaves. */
@Timeout(180)
@Tag("operations")
final class JobOutputIT {

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"TERM", "KILL"})
    void aKeptDaemonCanStillPrintWhenCoordctlHasEnded(String signal) throws Exception {
        assumeTrue(ProcessUser.effectiveId() == 0, "needs root");
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path home = Files.createDirectory(folder.resolve("home"));
        Files.setPosixFilePermissions(home, PosixFilePermissions.fromString("rwxrwxrwx"));
        // It prints more than a pipe holds.
        Path crontab = Files.writeString(folder.resolve("jobs"), """
    HOME=%s
    # name: serve
    # daemons: keep
    * * * * * * nobody mkdir once || exit 0; echo up >/dev/stderr; (for i in $(seq 1200); do [ -e go ] || sleep 0.1; done; seq 100000 && touch printed) &
    """.formatted(home));
        try (ClusterFixture cluster = new ClusterFixture(folder, 1)) {
            Process cron = cluster.start(
                    "a.log",
                    "cron",
                    "--seconds",
                    "--user-column",
                    "--id=a",
                    "--state-dir=" + cluster.state(),
                    crontab.toString());
            await("the daemon")
                    .untilAsserted(
                            () -> assertThat(cluster.file("a.log")).content().contains("serve: up", "As declared"));

            ClusterFixture.signal(signal, cron.pid());
            cron.waitFor();
            Files.createFile(home.resolve("go"));

            await("its output").until(() -> Files.exists(home.resolve("printed")));
        }
    }
}
