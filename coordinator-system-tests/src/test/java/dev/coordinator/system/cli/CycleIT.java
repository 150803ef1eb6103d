package dev.coordinator.system.cli;

import static dev.coordinator.host.cycle.CycleHttp.errorOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.hash.Hashing;
import com.google.gson.JsonObject;
import dev.coordinator.host.cycle.CycleHttp;
import dev.coordinator.system.harness.ClusterFixture;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.testing.InstalledTools;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Programs for Cycle's API, with real agents and nodes. Each scenario has a pool of its own with the programs a, b and
 * c, so all run at once. Instance a of the pool "agent" has a sidecar; the others share the agent of a host.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("operations")
class CycleIT {

    private static final List<String> POOLS = List.of("kill", "unelectable", "switchover", "agent");
    private static final String PROGRAM = "src/test/resources/dev/coordinator/system/cli/cycle_program.py";
    private static final String BODY = "{\"electable\": true, \"priority\": 0}";

    @TempDir
    private static Path folder;

    private static ClusterFixture cluster;
    private static Process sidecar;
    private static final Map<String, Process> PROGRAMS = new HashMap<>();

    @BeforeAll
    static void start() throws Exception {
        InstalledTools.require("python3");
        cluster = new ClusterFixture(
                folder,
                ClusterSpec.nodes(3)
                        .withoutHttp()
                        .withEnvironment(
                                Map.of("COORDINATOR_API_ACCESS", accessFile().toString())));
        cluster.start("host.log", "agent", "--cycle-socket", socket("host"));
        sidecar = startSidecar();
        for (String pool : POOLS) {
            eventually(() -> cluster.run("pool", "set", pool, "--lease-ttl=15s", "--check-in-interval=5s") == 0);
            Files.createFile(Files.createDirectory(folder.resolve(pool)).resolve("work"));
            startProgram(pool, "a", 0);
        }
        for (String pool : POOLS) {
            eventually(() -> workers(pool).equals(List.of("a")));
            startProgram(pool, "b", Integer.MAX_VALUE - 1);
            startProgram(pool, "c", Integer.MAX_VALUE);
        }
        for (String pool : POOLS) {
            eventually(() -> instancesOf(pool) == 3);
        }
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    @Order(1)
    void tokenMustNameOneInstance() throws IOException {
        assertThat(errorOf(host("unknown").checkIn(BODY))).startsWith("401.auth-invalid");
        assertThat(errorOf(host("ops").checkIn(BODY))).startsWith("403.permissions");
        assertThat(errorOf(host("wide").checkIn(BODY)))
                .startsWith("403.not-allowed the check_in grants of wide must name exactly one pool and one instance");
        assertThat(errorOf(new CycleHttp(Path.of(socket("sidecar")), "kill-b").checkIn(BODY)))
                .startsWith("403.permissions");
    }

    @Test
    @Order(2)
    void workMovesWithoutOverlapAndSurvivesTheLeader() throws Exception {
        cluster.nodes().kill(cluster.nodes().awaitLeader());
        double killedAt = lastWork("kill");
        eventually(() -> lastWork("kill") > killedAt + 13);
        assertThat(POOLS).allSatisfy(pool -> assertThat(workers(pool)).containsExactly("a"));

        PROGRAMS.get("kill-a").destroyForcibly();
        Files.createFile(folder.resolve("unelectable/a.unelectable"));
        sidecar.destroyForcibly().waitFor();
        sidecar = startSidecar();
        assertThat(cluster.run("switchover", "switchover", "--to", "b", "--yes"))
                .as(cluster.output())
                .isZero();

        for (String pool : POOLS) {
            eventually(() -> workers(pool).size() > 1);
        }
        assertThat(workers("switchover")).containsExactly("a", "b");
        for (String pool : List.of("kill", "unelectable", "agent")) {
            assertThat(workers(pool)).as(pool).containsExactly("a", "c");
        }
        cluster.run("history", "unelectable", "-o", "json");
        assertThat(cluster.output()).contains("UNELECTABLE").doesNotContain("EXPIRED");
        await().atMost(ClusterFixture.PATIENCE)
                .untilAsserted(
                        () -> assertThat(host("kill-b").get("/v1/container").toString())
                                .contains("\"instance_id\":\"c\",\"priority\":2147483647"));
    }

    @Test
    @Order(3)
    void unreachableClusterIsAnErrorInTheEnvelope() throws Exception {
        cluster.nodes().killAll();

        await().atMost(ClusterFixture.PATIENCE)
                .untilAsserted(() -> assertThat(errorOf(host("kill-b").checkIn(BODY)))
                        .startsWith("503.not-ready the agent can't reach any node"));
        assertThat(POOLS).allSatisfy(pool -> assertThat(workers(pool)).hasSizeLessThan(3));
    }

    /** Every principal's token is its name. */
    private static Path accessFile() throws IOException {
        List<String> names = new ArrayList<>(List.of("ops", "wide"));
        StringBuilder text = new StringBuilder("""
                anonymous: guest
                grants:
                  - {to: [guest, ops], may: [administer], pools: ["*"]}
                  - {to: [wide], may: [check_in], pools: [kill], instances: ["*"]}
                """);
        for (String pool : POOLS) {
            for (String id : List.of("a", "b", "c")) {
                names.add(pool + "-" + id);
                text.append("  - {to: [%1$s-%2$s], may: [check_in, read], pools: [%1$s], instances: [%2$s]}\n"
                        .formatted(pool, id));
            }
        }
        text.append("principals:\n");
        names.forEach(name -> text.append("  - {name: %s, tokens: [{hash: \"sha256:%s\"}]}\n"
                .formatted(name, Hashing.sha256().hashString(name, StandardCharsets.UTF_8))));
        return Files.writeString(folder.resolve("access.yaml"), text);
    }

    private static Process startSidecar() throws IOException {
        return cluster.start(
                "sidecar.log",
                "agent",
                "--cycle-socket",
                socket("sidecar"),
                "--pool=agent",
                "--id=a",
                "--hostname=pod");
    }

    private static void startProgram(String pool, String id, int priority) throws IOException {
        String token = pool + "-" + id;
        boolean hasSidecar = token.equals("agent-a");
        ProcessBuilder program = new ProcessBuilder(
                "python3",
                PROGRAM,
                socket(hasSidecar ? "sidecar" : "host"),
                token,
                hasSidecar ? "pod" : id,
                Integer.toString(priority),
                folder.resolve(pool).toString());
        PROGRAMS.put(
                token,
                cluster.started(program.redirectErrorStream(true)
                        .redirectOutput(cluster.file(token + ".log").toFile())));
    }

    private static String socket(String name) {
        return folder.resolve(name + ".sock").toString();
    }

    private static CycleHttp host(String token) {
        return new CycleHttp(Path.of(socket("host")), token);
    }

    private static int instancesOf(String pool) throws IOException {
        JsonObject response = host(pool + "-a").get("/v1/container/instances");
        return response.has("error") ? 0 : response.getAsJsonArray("data").size();
    }

    private record Work(double seconds, String instance) {}

    private static List<Work> work(String pool) throws IOException {
        return Files.readAllLines(folder.resolve(pool).resolve("work")).stream()
                .map(line -> line.split(" ", -1))
                .map(fields -> new Work(Double.parseDouble(fields[0]), fields[1]))
                .sorted(Comparator.comparingDouble(Work::seconds))
                .toList();
    }

    private static double lastWork(String pool) throws IOException {
        return work(pool).stream().mapToDouble(Work::seconds).max().orElseThrow();
    }

    /** The programs in the order in which they worked. Two that overlap appear in turns. */
    private static List<String> workers(String pool) throws IOException {
        List<String> turns = new ArrayList<>();
        for (Work piece : work(pool)) {
            if (turns.isEmpty() || !turns.get(turns.size() - 1).equals(piece.instance())) {
                turns.add(piece.instance());
            }
        }
        return turns;
    }

    private static void eventually(Callable<Boolean> condition) {
        await().atMost(ClusterFixture.PATIENCE).until(condition);
    }
}
