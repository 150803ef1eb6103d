package dev.coordinator.system.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Endpoint;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.system.harness.ClusterFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A primary that uses the Java client ends abruptly. Leases last for an hour here, so none runs out during a test.
 */
@Timeout(300)
class JavaCrashIT {

    @TempDir
    private static Path folder;

    private static ClusterFixture cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = new ClusterFixture(folder, 1);
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void theAgentEndsTheLeaseOfAKilledPrimary() throws Exception {
        Path sockets = Files.createDirectory(folder.resolve("s"));
        cluster.start("agent.log", "agent", "--sockets", sockets.toString());
        await("the agent").until(() -> Files.exists(sockets.resolve("api.sock")));
        String agent = "unix:" + sockets.resolve("api.sock");
        Process primary = startPrimary(agent, "watched", folder.resolve("unused"));

        try (Coordinator client = Coordinator.connect(agent)) {
            Membership standby = client.join(Member.of("watched", "b"));
            await("the standby").until(() -> standby.primary().isPresent());
            assertThat(standby.isPrimary()).isFalse();

            primary.destroyForcibly();

            await("the grant").until(standby::isPrimary);
        }
    }

    @Test
    void onlyTheOriginalStateDirectoryOfADeadProcessEndsItsLease() throws Exception {
        String node = cluster.nodes().endpointList();
        Path state = folder.resolve("original");
        Path copy = folder.resolve("copy");
        Process primary = startPrimary(node, "restarted", state);
        Member member = Member.of("restarted", "a");
        ClusterFixture.signal("STOP", primary.pid());
        Process copying = new ProcessBuilder("cp", "-a", state.toString(), copy.toString()).start();
        assertThat(copying.waitFor()).isZero();

        try (Coordinator client = Coordinator.connect(node)) {
            assertThatThrownBy(() -> client.join(member.stateDirectory(state)))
                    .hasMessageContaining("is alive on this host");
            try (Membership copied = client.join(member.stateDirectory(copy))) {
                await("the registration of the copy").until(copied::isRegistered);
                assertThat(copied.isPrimary()).isFalse();
            }

            primary.destroyForcibly().waitFor();

            await("the grant").until(client.join(member.stateDirectory(state))::isPrimary);
        }
    }

    @Test
    void aTaskThatCallsSystemExitReleasesTheLeaseThroughTheShutdownHook() throws Exception {
        String node = cluster.nodes().endpointList();
        Process primary = startPrimary(node, "exits", folder.resolve("exits"));

        primary.getOutputStream().close();

        assertThat(primary.waitFor()).isEqualTo(Application.EXIT_STATUS);
        try (Coordinator client = Coordinator.connect(node)) {
            await("the grant").until(client.join(Member.of("exits", "b"))::isPrimary);
        }
    }

    /** Creates a pool, and returns when a process has become its primary as the instance a. */
    private static Process startPrimary(String endpoint, String pool, Path state) throws IOException {
        cluster.pool(pool, "200s", "10m");
        Path log = cluster.file(pool + ".log");
        ProcessBuilder java = ClusterFixture.withCleanEnvironment(
                Map.of(),
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Application.class.getName(),
                endpoint,
                pool,
                state.toString());
        Process process = cluster.started(java.redirectErrorStream(true).redirectOutput(log.toFile()));
        await().untilAsserted(() -> assertThat(log).content().contains("working in epoch"));
        return process;
    }

    /**
     * Application with both options; without an agent, only its state directory has an effect. Its task calls {@link
     * System#exit} at the end of its input.
     */
    static final class Application {

        static final int EXIT_STATUS = 3;

        private Application() {}

        public static void main(String[] arguments) throws InterruptedException {
            Coordinator client = Coordinator.to(Endpoint.parseAll(arguments[0]))
                    .closeTimeout(Duration.ofHours(1))
                    .connect();
            Runtime.getRuntime().addShutdownHook(new Thread(client::close));
            Member member = Member.of(arguments[1], "a").endsWithProcess(true).stateDirectory(Path.of(arguments[2]));
            client.join(member).whilePrimary(epoch -> {
                readLockFiles(Path.of(arguments[2]));
                System.out.println("working in epoch " + epoch);
                System.in.readAllBytes();
                System.exit(EXIT_STATUS);
            });
            Thread.currentThread().join();
        }

        /** Does what a backup of the application's files would do. That ends the POSIX locks of this process. */
        private static void readLockFiles(Path state) throws IOException {
            try (Stream<Path> files = Files.walk(state)) {
                for (Path file : files.filter(each -> each.toString().matches(".*[.](lock|guard)"))
                        .toList()) {
                    assertThat(Files.readAllBytes(file)).isEmpty();
                }
            }
        }
    }
}
