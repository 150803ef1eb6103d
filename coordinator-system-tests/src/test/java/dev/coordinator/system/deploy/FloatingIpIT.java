package dev.coordinator.system.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.coordinator.system.harness.ClusterFixture;
import dev.coordinator.system.harness.NetworkNamespace;
import dev.coordinator.testing.InstalledTools;
import dev.coordinator.testing.ShellSetting;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command of docs/reference/groups.md on two hosts. A third one is their switch and neighbour, and runs the node. */
@Tag("integration")
final class FloatingIpIT {

    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Path SCRIPT = ROOT.resolve("deploy/network/floating-ip");
    private static final String ADDRESS = "192.0.2.10";

    @TempDir
    Path folder;

    private final List<NetworkNamespace> hosts = new ArrayList<>();
    private final List<ProcessHandle> processes = new ArrayList<>();
    private final ScheduledExecutorService observer = Executors.newSingleThreadScheduledExecutor();
    private NetworkNamespace neighbour;

    @BeforeEach
    void createNetwork() throws Exception {
        Process arping = new ProcessBuilder(InstalledTools.require("arping").toString(), "-V")
                .redirectErrorStream(true)
                .start();
        assumeTrue(
                new String(arping.getInputStream().readAllBytes(), UTF_8).contains("iputils"),
                "arping is not that of iputils");
        InstalledTools.require("curl");
        NetworkNamespace.requireRight();
        neighbour = NetworkNamespace.create(folder.resolve("neighbour"));
        hosts.add(neighbour);
        neighbour.run("ip link add br0 up type bridge; ip address add 192.0.2.1/24 dev br0");
    }

    private void startNode() throws Exception {
        Path config = Files.writeString(folder.resolve("node.yaml"), """
                node: {id: n0, data_dir: "%s"}
                http: {listen: "127.0.0.1:7402"}
                api: {listen: "192.0.2.1:7400"}
                insecure: true
                cluster:
                  id: floating
                  nodes: [{id: n0, raft: "127.0.0.1:7401", api: "192.0.2.1:7400"}]
                """.formatted(folder.resolve("data")));
        Path server = ROOT.resolve("deploy/bin/coordinator-server");
        neighbour.run(server + " bootstrap --config " + config);
        neighbour.start("node", server + " --config " + config);
        await().atMost(ClusterFixture.PATIENCE)
                .untilAsserted(
                        () -> send("PATCH", "/settings", "{\"checkInIntervalMs\": 1000, \"leaseTtlMs\": 120000}"));
    }

    @AfterEach
    void stop() {
        observer.shutdownNow();
        List.copyOf(processes).forEach(process -> process.descendants().forEach(processes::add));
        processes.forEach(ProcessHandle::destroyForcibly);
        hosts.forEach(NetworkNamespace::close);
    }

    @Test
    void addressFollowsThePrimaryAndIsNeverOnTwoHosts() throws Exception {
        startNode();
        NetworkNamespace a = addHost("a", 2);
        NetworkNamespace b = addHost("b", 3);
        // If a has the address before and after b is read, both had it.
        Future<?> observation = observer.scheduleWithFixedDelay(
                () -> assertThat(a.hasAddress(ADDRESS) && b.hasAddress(ADDRESS) && a.hasAddress(ADDRESS))
                        .isFalse(),
                0,
                20,
                TimeUnit.MILLISECONDS);
        ProcessHandle onA = join(a, "a", "");
        awaitAddress(a, true);
        ProcessHandle onB = join(b, "b", " sh -c 'ip address show dev eth0; exec sleep 600'");
        neighbour.run("ip neighbour replace " + ADDRESS + " dev br0 nud stale lladdr " + hardwareAddress(a));

        await().atMost(ClusterFixture.PATIENCE).untilAsserted(() -> send("POST", ":switchOver", "{\"to\": \"b\"}"));
        awaitAddress(b, true);
        // The neighbour sends nothing to the address, so only an announcement changes its entry.
        await().atMost(ClusterFixture.PATIENCE).untilAsserted(() -> {
            assertThat(neighbour.run("ip neighbour show " + ADDRESS)).contains(hardwareAddress(b));
            assertThat(b.output("run")).contains("inet " + ADDRESS);
        });

        // The worst case: no process can remove the address, and the lease moves at once.
        kill(b, Stream.concat(Stream.of(onB), onB.descendants()));
        await().atMost(ClusterFixture.PATIENCE)
                .untilAsserted(() -> send("POST", ":failOver", "{\"to\": \"a\", \"unsafeNow\": true}"));
        awaitAddress(a, true);
        assertThat(b.hasAddress(ADDRESS)).isFalse();

        // The script survives coordctl and its guard.
        onA.descendants().forEach(processes::add);
        List<ProcessHandle> guards =
                onA.descendants().filter(ClusterFixture::isGuard).toList();
        assertThat(guards).isNotEmpty();
        kill(a, Stream.concat(guards.stream(), Stream.of(onA)));
        awaitAddress(a, false);

        assertThat(observation)
                .as("the observer ends if both hosts have the address")
                .isNotDone();
    }

    @Test
    void addressesOfTheHostItselfAreRejected() throws Exception {
        neighbour.run("ip address add 192.0.2.2/24 dev br0 valid_lft 3600 preferred_lft 3600"); // As by DHCP.

        for (String own : List.of("192.0.2.1", "192.0.2.2")) {
            assertThat(neighbour.run("COORDINATOR_EPOCH=1 " + SCRIPT + " " + own + "/24 br0 true || echo status $?"))
                    .contains("is already an address of br0", "status 2");
            assertThat(neighbour.hasAddress(own)).isTrue();
        }
    }

    @Test
    void programReceivesSignalsAlsoWithAnOlderEnv() throws Exception {
        Path script = scriptWith("env() { return 125; }");

        String output =
                neighbour.run("COORDINATOR_EPOCH=1 FLOATING_IP_LIFETIME=2 '%s' %s/24 br0 sh -c '%s' || echo status $?"
                        .formatted(script, ADDRESS, "trap \"exit 7\" INT; kill -s INT $$"));

        assertThat(output).contains("status 7");
        assertThat(neighbour.hasAddress(ADDRESS)).isFalse();
    }

    @Test
    void scriptThatWasSuspendedWhileItWaitedWaitsAgain() throws Exception {
        // The first pause of the script outlasts its wait. The second one shows the addresses, and ends it.
        Path suspending = scriptWith("""
                sleep() {
                    if ((++pauses == 1)); then command sleep 4.1; else ip address show dev br0; exit; fi
                }
                pauses=0
                """);

        assertThat(neighbour.run(
                        "COORDINATOR_EPOCH=1 FLOATING_IP_LIFETIME=2 '%s' %s/24 br0".formatted(suspending, ADDRESS)))
                .contains("inet 192.0.2.1/")
                .doesNotContain(ADDRESS);
    }

    @Test
    void settingsForShellsReachOnlyTheProgram() throws Exception {
        List<String> variables = new ArrayList<>(List.of("COORDINATOR_EPOCH=1", "FLOATING_IP_LIFETIME=2"));
        ShellSetting.all(folder).forEach((name, value) -> variables.add(name + "=" + value));
        Path arguments = Files.writeString(folder.resolve("variables"), String.join("\0", variables));
        Path received = folder.resolve("received");

        neighbour.run("printf '\\0%%s' '%s' %s/24 br0 cp /proc/self/environ '%s' | cat '%s' - | xargs -0 env -i"
                .formatted(SCRIPT, ADDRESS, received, arguments));

        assertThat(Files.readString(received).split("\0")).containsExactlyInAnyOrderElementsOf(variables);
        assertThat(neighbour.hasAddress(ADDRESS)).isFalse();
    }

    /** Returns a copy of the script in which these functions replace tools. */
    private Path scriptWith(String functions) throws Exception {
        String options = "set -euo pipefail\n";
        assertThat(SCRIPT).content().containsOnlyOnce(options);
        Path copy = Files.writeString(
                folder.resolve("floating-ip"), Files.readString(SCRIPT).replace(options, options + functions + "\n"));
        assertThat(copy.toFile().setExecutable(true)).isTrue();
        return copy;
    }

    private NetworkNamespace addHost(String name, int number) throws Exception {
        NetworkNamespace host = NetworkNamespace.create(folder.resolve(name));
        hosts.add(host);
        host.connect(neighbour);
        host.run("ip address add 192.0.2." + number + "/24 dev eth0");
        neighbour.run("ip link set eth0 down; ip link set eth0 name to-%1$s; ip link set to-%1$s master br0 up"
                .formatted(name));
        return host;
    }

    /** Starts the command of the manual, and returns coordctl. */
    private ProcessHandle join(NetworkNamespace host, String name, String program) throws Exception {
        String command = Files.readString(ROOT.resolve("docs/reference/groups.md"))
                .split("<!-- FloatingIpIT.java: command -->\n```sh\n", 2)[1]
                .split("\n", 2)[0];
        Path script = Files.writeString(
                folder.resolve(name + ".sh"), """
                echo $$
                hostname() { echo %s; }
                export PATH=%s/deploy/bin:%2$s/deploy/network:$PATH XDG_STATE_HOME=%s COORDCTL_ENDPOINTS=192.0.2.1:7400
                exec %s
                """.formatted(name, ROOT, folder.resolve(name), command + program));
        host.start("run", "sh " + script);
        String output =
                await().atMost(ClusterFixture.PATIENCE).until(() -> host.output("run"), text -> text.contains("\n"));
        ProcessHandle coordctl =
                ProcessHandle.of(Long.parseLong(output.split("\n", 2)[0])).orElseThrow();
        processes.add(coordctl);
        return coordctl;
    }

    /** Stops all first, so that none reacts to the end of another. One that only sleeps may have ended already. */
    private static void kill(NetworkNamespace host, Stream<ProcessHandle> victims) throws Exception {
        String ids = victims.map(process -> Long.toString(process.pid())).collect(Collectors.joining(" "));
        host.run("kill -STOP " + ids + " || true; kill -KILL " + ids + " || true");
    }

    private static String hardwareAddress(NetworkNamespace host) throws Exception {
        return host.run("ip -brief link show eth0").split("\\s+", -1)[2];
    }

    private static void awaitAddress(NetworkNamespace host, boolean present) {
        await().atMost(ClusterFixture.PATIENCE)
                .untilAsserted(() -> assertThat(host.hasAddress(ADDRESS))
                        .as(host.output("run"))
                        .isEqualTo(present));
    }

    private void send(String method, String path, String body) throws Exception {
        neighbour.run("curl -fsS -X " + method + " -H 'Content-Type: application/json' -d '" + body
                + "' http://127.0.0.1:7402/v1/pools/gateway" + path);
    }
}
