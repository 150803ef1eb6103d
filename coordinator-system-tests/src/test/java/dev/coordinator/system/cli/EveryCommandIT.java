package dev.coordinator.system.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.cli.Coordctl;
import dev.coordinator.cli.ProcessEnvironment;
import dev.coordinator.system.harness.ClusterCli;
import dev.coordinator.system.harness.ClusterCli.TerminalResult;
import dev.coordinator.system.harness.ClusterCli.Typed;
import dev.coordinator.system.harness.ClusterFixture;
import dev.coordinator.system.harness.NodeCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/**
 * Every command on a terminal of 80 columns, with three real nodes: its exit status is right, and no line is wider than
 * the terminal. The output is kept in {@code target/every-command.txt}.
 */
@Timeout(value = 8, unit = TimeUnit.MINUTES)
class EveryCommandIT {

    /** The leader comes first, whichever node it is. */
    private static final String ALL_NODES = "(?=.*n0 )(?=.*n1 )(?=.*n2 )";

    private static final Path SEEN = Path.of("target", "every-command.txt");
    private static final int COLUMNS = 80;
    private static final String POOL = "orders";

    @TempDir
    private Path folder;

    private final Set<String> known = new TreeSet<>();
    private final Set<String> tried = new TreeSet<>();
    private final SoftAssertions softly = new SoftAssertions();
    private ClusterFixture cluster;
    private ClusterCli cli;

    @BeforeEach
    void start() throws Exception {
        list(new Coordctl(ProcessEnvironment.current()).fullCommandLine());
        Files.deleteIfExists(SEEN);
        cluster = ClusterFixture.withSteadyLeader(folder);
        cli = new ClusterCli(cluster, cluster.nodes().endpointList());
        await().atMost(ClusterFixture.PATIENCE).until(() -> cli.run("pools").status() == 0);
    }

    private void list(CommandLine command) {
        command.getSubcommands().values().stream()
                .filter(each -> !each.getCommandSpec().usageMessage().hidden())
                .forEach(each -> {
                    known.add(each.getCommandSpec().qualifiedName(" ").replaceFirst("^coordctl ", ""));
                    list(each);
                });
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void everyCommandFitsTheTerminalAndHasItsExitStatus() throws Exception {
        helps();
        completes();
        setsAPoolUp();
        showsThePool();
        movesThePrimary();
        changesManyPools();
        pausesAndCordons();
        checksInAsAnInstance();
        changesTheNodes();
        makesFiles();
        runsBenchmarks();
        deletesThePool();

        softly.assertThat(tried).containsExactlyElementsOf(known);
        softly.assertAll();
    }

    private void helps() throws Exception {
        expect(0, "coordctl \\S+", "version");
        expect(0, "switchover", "help");
        expect(0, "--unsafe-now", "failover", "--help");
        for (String group : List.of("backup", "bench", "checkpoint", "cluster", "debug")) {
            expect(2, group, group);
        }
    }

    /** Requests completions as bash does on Tab. */
    private void completes() throws Exception {
        String coordctl = ClusterFixture.BIN.resolve("coordctl").toString();
        assertThat(cli.runBash(
                        "source <(" + coordctl + " completion bash)",
                        "COMP_LINE='" + coordctl + " switcho'",
                        "COMP_POINT=${#COMP_LINE}",
                        "_coordctl",
                        "echo \"${COMPREPLY[@]}\""))
                .isEqualTo("switchover\n");
        tried.add("completion");
    }

    private void setsAPoolUp() throws Exception {
        expect(0, POOL, "pool", "set", POOL, "--check-in-interval", "6s", "--lease-ttl", "20s");
        for (String instance : List.of("app-a", "app-b")) {
            cluster.start(instance + ".log", "join", POOL, instance, "--address", "10.0.0.1:8080", "--label", "zone=a");
            await().atMost(ClusterFixture.PATIENCE)
                    .until(() ->
                            Files.readString(cluster.file(instance + ".log")).contains("epoch="));
        }
        expect(0, "lease-ttl +20s +30s", "pool", "set", POOL, "--lease-ttl", "30s", "--dry-run");
    }

    private void showsThePool() throws Exception {
        expect(0, ALL_NODES, "status");
        expect(0, "orders .*app-a +1 ", "pools");
        expect(0, "app-a .*app-b", "pool", POOL);
        expect(0, "app-b .* zone=a", "instances", POOL, "-o", "wide");
        expect(0, "app-a ", "history", POOL);
        expect(0, "app-a .*app-b", "explain", POOL);
        expectUntil("app-a", "orders .*app-a", "watch", POOL);
        cli.runFullScreen(List.of(new Typed(POOL, "q")), "top");
        tried.add("top");
        // On a busy machine the disk may be a problem.
        TerminalResult doctor = cli.runOnTerminal(COLUMNS, "doctor");
        checkResult(doctor, doctor.text().contains(" problem ") ? 1 : 0, "", "doctor");
    }

    private void movesThePrimary() throws Exception {
        String reason = "the node is to be repaired, see https://example.org/machines/n1/repairs/2026-0017";
        expect(0, "app-a .*app-b", "switchover", POOL, "--dry-run");
        expect(0, "app-b .*\\b2\\b", "switchover", POOL, "--to", "app-b", "--comment", reason);
        expect(3, "app-missing", "switchover", POOL, "--to", "app-missing");
        expect(0, "\\d{4}-\\d\\d-\\d\\dT", "switchover", POOL, "--at", "in 2h");
        expect(0, "", "switchover", POOL, "--cancel");
        expect(0, "app-b", "call-off", POOL);
        expect(0, "app-a .*\\b3\\b", "failover", POOL, "--comment", "北京的节点坏了，请换一台机器，谢谢大家的帮助");
        expect(0, reason, "history", POOL);
    }

    private void changesManyPools() throws Exception {
        Path file = Files.writeString(cluster.file("pools.yaml"), "pools: {orders: {hold_down: 1m}}");
        expect(0, "orders hold_down 5m 1m", "apply", "-f", file.toString());
        expect(0, "orders: .*hold_down: 1m", "export");
        expect(0, "a 1 1", "rebalance", "--by", "zone");
        expect(1, "orders is left", "drain", "--label", "zone=a");
    }

    private void pausesAndCordons() throws Exception {
        expect(0, "cursor", "checkpoint", "set", POOL, "cursor=" + "1234567890".repeat(20), "--yes");
        expect(0, "cursor +200 +1234", "checkpoint", "show", POOL);
        expect(0, "cursor", "checkpoint", "clear", POOL, "--yes");
        expect(0, "10m", "pause", POOL, "--for", "10m", "--comment", "network");
        expect(0, "network", "pool", POOL);
        expect(0, POOL, "resume", POOL);
        expect(0, "app-b .*10m", "cordon", POOL, "app-b", "--for", "10m");
        expect(0, "app-b", "uncordon", POOL, "app-b");
        expect(0, "app-b", "evict", POOL, "app-b", "--yes");
    }

    private void checksInAsAnInstance() throws Exception {
        String sockets = Files.createDirectory(cluster.file("s")).toString();
        String state = path("state");
        expect(0, "job-1", "check-in", "billing", "job-1");
        expect(0, "job-1", "leave", "billing", "job-1");
        expectUntil("PRIMARY", "PRIMARY +epoch=\\d+ .* left", "join", "billing", "job-2");
        expectUntil(
                "program runs",
                "program runs",
                "run",
                "--pool",
                "billing",
                "--id",
                "job-3",
                "--state-dir",
                state,
                "--",
                "sh",
                "-c",
                "echo program runs; exec sleep 60");
        expectUntil("http.sock", "api.sock", "agent", "--sockets", sockets);
    }

    private void changesTheNodes() throws Exception {
        NodeCluster nodes = cluster.nodes();
        int fourth = nodes.startJoining();
        int fifth = nodes.startJoining();
        List<String> addressed = List.of("--api", nodes.api(fourth), "--raft", nodes.raft(fourth), "--timeout", "40s");
        List<String> later = List.of("--api", nodes.api(fifth), "--raft", nodes.raft(fifth), "--timeout", "40s");
        expect(0, ALL_NODES, "cluster", "status");
        expectChange("n3 .*\\b4\\b", with(addressed, "cluster", "add", "n3"));
        expectChange("n3", with(addressed, "cluster", "move", "n3"));
        expectChange("n3 .*\\b4\\b", with(later, "cluster", "replace", "n3", "n4"));
        expectChange("n4 .*\\b3\\b", "cluster", "remove", "n4");
        expectChange("n\\d .*n\\d ", "cluster", "transfer-leader", "--wait-for", "60s");
        expectChange("n1", "cluster", "drain", "n1");
        expectChange("n1", "cluster", "drain", "n1", "--undo");
        expect(0, "n3 .*n4 ", "cluster", "history");
        expect(0, " n1 ", "cluster", "keys");
        expect(0, "", "cluster", "rotate-keys", "--yes");
        expect(0, "", "cluster", "finalize-upgrade");
    }

    private static String[] with(List<String> options, String... command) {
        return Stream.concat(Stream.of(command), options.stream()).toArray(String[]::new);
    }

    private void makesFiles() throws Exception {
        String backup = path("monday.backup");
        expect(0, "monday\\.backup", "backup", "save", backup);
        expect(0, "monday\\.backup", "backup", "verify", backup);
        // It prints commands to be copied, which are not wrapped.
        checkResult(
                cli.runOnTerminal(120, "backup", "restore", backup),
                0,
                "coordinator-server ",
                "backup",
                "restore",
                backup);
        expect(0, "bundle\\.zip", "debug", "bundle", "--out", path("bundle.zip"));
        expect(0, "ops\\.crt", "certs", path("pki"), "--node", "n1=n1.example", "--client", "ops");
        expect(0, "hash: sha256:[0-9a-f]{64}", "token", "--out", path("token"));
    }

    private void runsBenchmarks() throws Exception {
        List<String> few = List.of("--among-others", "--pools", "5", "--in-flight", "5");
        expect(0, "\\d", with(few, "bench", "check-ins", "--warm-up", "0", "--duration", "3s"));
        expect(0, "\\b15\\b", with(few, "bench", "registration"));
        expect(0, "\\b2\\b", "bench", "failover", "--among-others", "--moves", "2");
        expect(0, "\\b15\\b", with(few, "bench", "watchers", "--watchers", "3"));
        expect(
                0,
                "lost leases: 0",
                "bench",
                "site",
                "--among-others",
                "--instances",
                "6",
                "--ramp",
                "0",
                "--warm-up",
                "0",
                "--interval",
                "100ms",
                "--duration",
                "3s");
        expect(0, "", "bench", "clean");
    }

    private void deletesThePool() throws Exception {
        List<Typed> confirmed = List.of(new Typed(POOL, POOL + "\n"));
        checkResult(
                cli.runTyping(confirmed, COLUMNS, "pool", "delete", POOL, "--timeout", "30s"),
                0,
                POOL,
                "pool",
                "delete",
                POOL);
        expect(0, POOL, "pools");
    }

    private String path(String name) {
        return cluster.file(name).toString();
    }

    private void expect(int status, String pattern, String... command) throws Exception {
        checkResult(cli.runOnTerminal(COLUMNS, command), status, pattern, command);
    }

    /** For a change of the nodes, which is rejected with status 5 until all nodes know the previous one. */
    private void expectChange(String pattern, String... command) throws Exception {
        TerminalResult seen = await().atMost(ClusterFixture.PATIENCE.multipliedBy(2))
                .pollDelay(Duration.ZERO)
                .until(() -> cli.runOnTerminal(COLUMNS, command), result -> result.status() != 5);
        checkResult(seen, 0, pattern, command);
    }

    /** For a command that continues until Ctrl-C, which is typed once it has shown this text. */
    private void expectUntil(String text, String pattern, String... command) throws Exception {
        checkResult(cli.runUntil(text, COLUMNS, command), 130, pattern, command);
    }

    private void checkResult(TerminalResult seen, int status, String pattern, String... command) throws IOException {
        String line = String.join(" ", command);
        String output = "$ coordctl " + line + "\n" + String.join("\n", seen.lines()) + "\n(" + seen.status() + ")\n\n";
        Files.writeString(SEEN, output, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        known.stream()
                .filter(name -> (line + " ").startsWith(name + " ") && !line.endsWith("--help"))
                .max(Comparator.comparingInt(String::length))
                .ifPresent(tried::add);
        softly.assertThat(seen.status()).as(output).isEqualTo(status);
        softly.assertThat(seen.text()).as(output).containsPattern(pattern);
    }
}
