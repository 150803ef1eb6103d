package dev.coordinator.system.cli;

import static dev.coordinator.system.cli.CommandTerminal.with;
import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.system.harness.ClusterCli;
import dev.coordinator.system.harness.ClusterCli.TerminalResult;
import dev.coordinator.system.harness.ClusterFixture;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The commands for help, files, benchmarks and the agent, on a terminal. The tests share one node. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("operations")
class ToolCommandsIT {

    private static final List<String> FEW_POOLS = List.of("--among-others", "--pools", "5", "--in-flight", "5");

    @TempDir
    private static Path folder;

    private static ClusterFixture cluster;
    private static ClusterCli cli;

    @RegisterExtension
    private final CommandTerminal terminal = new CommandTerminal(() -> cli);

    @BeforeAll
    static void start() throws Exception {
        cluster = new ClusterFixture(folder, 1);
        cli = new ClusterCli(cluster, cluster.nodes().endpointList());
        cluster.nodes().awaitCaughtUp();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    @RunsCommands({"version", "help", "backup", "bench", "checkpoint", "cluster", "debug"})
    void helpIsShown() {
        terminal.expect(0, "coordctl \\S+", "version");
        terminal.expect(0, "switchover", "help");
        terminal.expect(0, "--unsafe-now", "failover", "--help");
        for (String group : List.of("backup", "bench", "checkpoint", "cluster", "debug")) {
            terminal.expect(2, group, group);
        }
    }

    /** Requests completions as bash does on Tab. */
    @Test
    @RunsCommands("completion")
    void bashCompletesACommand() throws Exception {
        assertThat(cli.runBash(
                        "PATH='" + ClusterFixture.BIN + "':$PATH",
                        "source <(coordctl completion bash)",
                        "COMP_LINE='coordctl switcho'",
                        "COMP_POINT=${#COMP_LINE}",
                        "_coordctl",
                        "echo \"${COMPREPLY[@]}\""))
                .isEqualTo("switchover\n");
        terminal.markTried("completion");
    }

    /** They change the host, so {@code host-tests/run} runs them on machines of its own. */
    @Test
    @RunsCommands({"install", "uninstall", "force-start"})
    void theCommandsForAHostRejectWhatTheyCannotDo() {
        terminal.expect(2, "connection file can't be read", "install", "missing.connection", "--unit", "web");
        terminal.expect(2, "Give --pool", "uninstall");
        terminal.expect(2, "--epoch must be at least 0", "force-start", "orders", "--epoch", "-1");
    }

    @Test
    @RunsCommands("agent")
    void anAgentServesUntilCtrlC() throws Exception {
        String sockets = Files.createDirectory(cluster.file("s")).toString();

        terminal.expectUntil("http.sock", "api.sock", "agent", "--sockets", sockets);
    }

    @Test
    @RunsCommands({"backup save", "backup verify", "backup restore"})
    void aBackupIsSavedAndVerified() {
        String backup = path("monday.backup");

        terminal.expect(0, "monday\\.backup", "backup", "save", backup);
        terminal.expect(0, "monday\\.backup", "backup", "verify", backup);
        // It prints commands to be copied, which are not wrapped.
        TerminalResult steps = cli.runOnTerminal(120, "backup", "restore", backup);
        terminal.check(steps, 0, "coordinator-server ", "backup", "restore", backup);
    }

    @Test
    @RunsCommands({"debug bundle", "certs", "token", "setup"})
    void filesAreWritten() {
        terminal.expect(0, "bundle\\.zip", "debug", "bundle", "--out", path("bundle.zip"));
        terminal.expect(0, "ops\\.crt", "certs", path("pki"), "--node", "n1=n1.example", "--client", "ops");
        terminal.expect(0, "hash: sha256:[0-9a-f]{64}", "token", "--out", path("token"));
        // It prints commands to be copied, which are not wrapped.
        String[] setup = {"setup", path("prod"), "--node", "n1.example"};
        terminal.check(cli.runOnTerminal(160, setup), 0, "install n1\\.node", setup);
    }

    @Test
    @RunsCommands({
        "bench check-ins",
        "bench registration",
        "bench failover",
        "bench watchers",
        "bench site",
        "bench clean"
    })
    void benchmarksRun() {
        List<String> smallSite = List.of("--instances", "6", "--ramp", "0", "--warm-up", "0", "--interval", "100ms");

        terminal.expect(0, "\\d", with(FEW_POOLS, "bench", "check-ins", "--warm-up", "0", "--duration", "4s"));
        terminal.expect(0, "\\b15\\b", with(FEW_POOLS, "bench", "registration"));
        terminal.expect(0, "\\b2\\b", "bench", "failover", "--among-others", "--moves", "2");
        terminal.expect(0, "\\b15\\b", with(FEW_POOLS, "bench", "watchers", "--watchers", "3"));
        terminal.expect(0, "lost leases: 0", with(smallSite, "bench", "site", "--among-others", "--duration", "4s"));
        terminal.expect(0, "", "bench", "clean");
    }

    private static String path(String name) {
        return cluster.file(name).toString();
    }
}
