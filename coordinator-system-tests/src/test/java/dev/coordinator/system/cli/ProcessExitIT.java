package dev.coordinator.system.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.coordinator.system.harness.ClusterFixture;
import dev.coordinator.testing.InstalledTools;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The agent watches real processes. Leases last for an hour here, so only a report of the agent can end one during a
 * test.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class ProcessExitIT {

    private static final String WATCHING = "\"watching\":true";

    @TempDir
    private static Path folder;

    private static ClusterFixture cluster;
    private static Path python;
    private static Path sockets;

    @BeforeAll
    static void start() throws Exception {
        python = InstalledTools.require("python3");
        cluster = new ClusterFixture(folder, 1);
        sockets = Files.createDirectory(folder.resolve("s"));
        startAgent(sockets);
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void theNextLivingStandbyFollowsAKilledPrimary() throws Exception {
        Program primary = primary("killed");
        Program deadStandby = new Program(sockets, "killed", "b");
        assertThat(deadStandby.ask("check-in")).contains("ROLE_STANDBY", WATCHING);
        Program standby = new Program(sockets, "killed", "c");
        assertThat(standby.ask("check-in")).contains("ROLE_STANDBY", WATCHING);
        deadStandby.kill();
        awaitLog("instance b of pool killed has exited: ended its incarnation, which held no lease");

        primary.kill();

        await("the grant").until(() -> standby.ask("check-in").contains("ROLE_PRIMARY"));
        awaitLog("process " + primary.process.pid() + " of instance a of pool killed has exited: ended its lease");
        assertThat(cluster.run("history", "killed")).isZero();
        assertThat(cluster.output()).containsPattern("a is no longer primary, epoch \\d+: the process has died");
    }

    @Test
    void aProcessThatIsFrozenDisconnectedOrWithoutItsMainThreadKeepsItsLease() throws Exception {
        Program primary = primary("alive");

        primary.ask("close");
        primary.ask("end-main-thread");
        Path stat = Path.of("/proc/" + primary.process.pid() + "/stat");
        await("the end of the main thread").until(() -> Files.readString(stat).contains(") Z "));
        ClusterFixture.signal("STOP", primary.process.pid());

        awaitEarlierExits("alive-witness");
        assertThat(hasPrimary("alive")).isTrue();
        primary.kill();
        await("the end of the lease").until(() -> !hasPrimary("alive"));
    }

    @Test
    void aProcessThatIsNotReapedHasExited() throws Exception {
        pool("zombie");
        Program parent = new Program(sockets, "zombie", "a");
        parent.ask("fork");
        assertThat(parent.ask("check-in")).contains("ROLE_PRIMARY", WATCHING);
        ProcessHandle child = parent.process.children().findFirst().orElseThrow();

        child.destroyForcibly();

        await("the end of the lease").until(() -> !hasPrimary("zombie"));
        assertThat(Files.readString(Path.of("/proc/" + child.pid() + "/stat"))).contains(") Z ");
    }

    @Test
    void anIncarnationThatContinuesInAForkOutlivesItsFirstProcess() throws Exception {
        Program primary = primary("forked");
        primary.ask("fork");
        primary.ask("connect");
        assertThat(primary.ask("check-in")).contains("ROLE_PRIMARY", "more than one process");

        primary.kill();

        awaitEarlierExits("forked-witness");
        assertThat(hasPrimary("forked")).isTrue();
    }

    /** To the kernel, this is the same as a proxy: the peer of the socket is not the process that checks in. */
    @Test
    void theProcessThatHasOnlyOpenedTheConnectionIsNotWatched() throws Exception {
        pool("proxied");
        Program proxy = new Program(sockets, "proxied", "a");
        proxy.ask("connect");
        proxy.ask("fork");
        assertThat(proxy.ask("check-in")).contains("ROLE_PRIMARY", "without a proxy");

        proxy.kill();

        awaitEarlierExits("proxied-witness");
        assertThat(hasPrimary("proxied")).isTrue();
    }

    @Test
    void aProcessInItsOwnPidAndTimeNamespacesIsWatched() throws Exception {
        List<String> container = unshare("--pid", "--mount-proc", "--time", "--boottime", "86400");
        pool("container");
        Program primary = new Program(container, sockets, "container", "a");
        assertThat(primary.ask("check-in")).contains("ROLE_PRIMARY", WATCHING);

        primary.kill();

        await("the end of the lease").until(() -> !hasPrimary("container"));
    }

    @Test
    void anAgentThatCannotSeeTheProcessSaysWhatToChange() throws Exception {
        Path own = Files.createDirectory(folder.resolve("blind"));
        List<String> command = new ArrayList<>(unshare("--pid", "--mount-proc"));
        command.addAll(List.of(ClusterFixture.BIN.resolve("coordctl").toString(), "agent"));
        command.addAll(List.of("--endpoints", cluster.nodes().endpointList(), "--sockets", own.toString()));
        // Without a temporary directory, as in a container with a read-only root.
        Map<String, String> environment = Map.of("COORDCTL_JAVA_OPTS", "-Djava.io.tmpdir=" + own.resolve("none"));
        cluster.started(ClusterFixture.withCleanEnvironment(environment, command.toArray(String[]::new)));
        await("the agent").until(() -> Files.exists(own.resolve("http.sock")));
        pool("blind");

        assertThat(new Program(own, "blind", "a").ask("check-in"))
                .contains("ROLE_PRIMARY", "outside its PID namespace", "shareProcessNamespace")
                .doesNotContain(WATCHING);
    }

    @Test
    void aRestartedAgentEndsNoLeaseAndWatchesAgainFromTheNextCheckIn() throws Exception {
        Path own = Files.createDirectory(folder.resolve("restarted"));
        Process agent = startAgent(own);
        pool("restart");
        Program primary = new Program(own, "restart", "a");
        assertThat(primary.ask("check-in")).contains("ROLE_PRIMARY", WATCHING);

        agent.destroy();
        agent.waitFor();
        startAgent(own);

        primary.ask("connect");
        assertThat(primary.ask("check-in")).contains("ROLE_REASON_RENEWED", WATCHING);
        primary.kill();
        await("the end of the lease").until(() -> !hasPrimary("restart"));
    }

    private static Process startAgent(Path directory) throws IOException {
        Process agent = cluster.start("agent.log", "agent", "--sockets", directory.toString());
        await("the agent").until(() -> Files.exists(directory.resolve("http.sock")));
        return agent;
    }

    private static void pool(String name) {
        cluster.pool(name, "200s", "10m");
    }

    /** Creates a pool, with the instance a as its primary. */
    private static Program primary(String pool) throws Exception {
        pool(pool);
        Program primary = new Program(sockets, pool, "a");
        assertThat(primary.ask("check-in")).contains("ROLE_PRIMARY", WATCHING);
        return primary;
    }

    /** The agent reports exits in order. So when it has reported a new one, it has also sent all earlier reports. */
    private static void awaitEarlierExits(String witnessPool) throws Exception {
        primary(witnessPool).kill();
        await("the report about the witness").until(() -> !hasPrimary(witnessPool));
    }

    private static boolean hasPrimary(String pool) {
        assertThat(cluster.run("pool", pool, "-o", "json")).isZero();
        return cluster.output().contains("\"primary\": {");
    }

    private static void awaitLog(String text) {
        await().untilAsserted(
                        () -> assertThat(cluster.file("agent.log")).content().contains(text));
    }

    /** Returns a command that runs another one in new namespaces, and kills it when it is killed itself. */
    private static List<String> unshare(String... namespaces) throws Exception {
        List<String> command = new ArrayList<>(List.of("unshare", "--fork", "--kill-child"));
        command.addAll(List.of(namespaces));
        InstalledTools.require("unshare");
        List<String> probe = Stream.concat(command.stream(), Stream.of("true")).toList();
        assumeTrue(new ProcessBuilder(probe).start().waitFor() == 0, "namespaces need root");
        return command;
    }

    /** Process of watched_program.py. */
    private static final class Program {

        private final Process process;
        private final BufferedReader answers;

        Program(Path sockets, String pool, String instance) throws Exception {
            this(List.of(), sockets, pool, instance);
        }

        Program(List<String> launcher, Path sockets, String pool, String instance) throws Exception {
            Path script = Path.of(Objects.requireNonNull(ProcessExitIT.class.getResource("watched_program.py"))
                    .toURI());
            List<String> command = new ArrayList<>(launcher);
            command.addAll(List.of(python.toString(), script.toString()));
            command.addAll(List.of(sockets.resolve("http.sock").toString(), pool, instance));
            process = cluster.started(new ProcessBuilder(command).redirectErrorStream(true));
            answers = process.inputReader(UTF_8);
        }

        String ask(String command) throws IOException {
            process.getOutputStream().write((command + "\n").getBytes(UTF_8));
            process.getOutputStream().flush();
            return String.valueOf(answers.readLine());
        }

        void kill() throws InterruptedException {
            process.destroyForcibly().waitFor();
        }
    }
}
