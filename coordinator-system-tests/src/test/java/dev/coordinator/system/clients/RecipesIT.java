package dev.coordinator.system.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.GoProgram;
import dev.coordinator.system.harness.TestNode;
import dev.coordinator.testing.FreePorts;
import dev.coordinator.testing.InstalledTools;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The recipes of clients/recipes with a real node, while their primary is killed or frozen. */
@Execution(ExecutionMode.CONCURRENT) // They mostly wait.
@Tag("integration")
final class RecipesIT {

    private static final Path CLIENTS =
            Path.of("..", "clients").toAbsolutePath().normalize();
    private static final Path RECIPES = CLIENTS.resolve("recipes");
    private static final Path APSCHEDULER_PYTHON = CLIENTS.resolveSibling("target/programs/apscheduler/bin/python");
    private static final String GO_CACHE = "GOCACHE=" + GoProgram.CACHE;
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String SQL = """
            import sqlite3, sys
            database = sqlite3.connect(sys.argv[1], timeout=30, isolation_level=None)
            for statement in sys.argv[2:]:
                for row in database.execute(statement):
                    print(*row)
            """;

    private static final String LATE_WRITE = """
            import sqlite3, sys
            from fence import fenced
            with fenced(sqlite3.connect(sys.argv[1], isolation_level=None), 'orders', int(sys.argv[2])):
                print('written')
            """;

    @TempDir
    private static Path nodeFolder;

    private static TestNode node;

    @TempDir
    Path folder;

    private final List<Process> processes = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        node = ClusterSpec.embedded("recipes").startOne(nodeFolder);
        for (String pool : List.of("schema", "orders", "gateway")) {
            node.rest()
                    .send(
                            "PATCH",
                            "/v1/pools/" + pool + "/settings",
                            "{\"checkInIntervalMs\": \"1000\", \"leaseTtlMs\": \"10000\"}");
        }
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @AfterEach
    void killProcesses() throws InterruptedException {
        for (Process process : processes) {
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void migrationsRunOnceWhileAllInstancesStart() throws Exception {
        createDatabase();

        List<Process> instances = List.of(python("migrate.py", "a"), python("migrate.py", "b"));

        for (Process instance : instances) {
            assertEnds(instance);
            assertThat(output(instance)).contains("the schema is ready");
        }
        assertThat(sql("SELECT name FROM customers")).isEqualTo("the first");
    }

    @Test
    void ordersAreBookedOnceAndInOrderWhileConsumersFreezeAndDie() throws Exception {
        createDatabase();
        Process first = python("consume.py", "a");
        await().atMost(PATIENCE).until(() -> node.rest().passesProbe("/v1/pools/orders/instances/a:primary"));
        long firstEpoch = node.rest()
                .read("/v1/pools/orders")
                .getAsJsonObject("pool")
                .getAsJsonObject("primary")
                .get("epoch")
                .getAsLong();
        Process second = python("consume.py", "b");
        freezeOutsideOfATransaction(first);

        order(1, 2, 3);
        awaitOrdersAreBooked();
        signal(first, "CONT");
        order(4, 5);
        awaitOrdersAreBooked();
        second.destroyForcibly().waitFor();
        order(6);
        awaitOrdersAreBooked();

        assertThat(sql("SELECT id, amount FROM ledger ORDER BY rowid").lines())
                .containsExactly("1 10", "2 20", "3 30", "4 40", "5 50", "6 60");
        assertThat(first.isAlive()).as(output(first)).isTrue();

        Process late = start("python3", "-c", LATE_WRITE, database(), Long.toString(firstEpoch));
        assertThat(late.waitFor()).isEqualTo(1);
        assertThat(output(late)).contains("Fenced: epoch " + firstEpoch + " of orders has ended");
    }

    @Test
    void webSocketsFollowThePrimaryWhenItFreezes() throws Exception {
        Path haproxy = InstalledTools.require("haproxy");
        Path program = installForNode(RECIPES.resolve("gateway.mjs"));
        List<Integer> ports = FreePorts.draw(3);
        Process first = start("node", program.toString(), "a", ports.get(0).toString());
        await().atMost(PATIENCE).until(() -> node.rest().passesProbe("/v1/pools/gateway/instances/a:primary"));
        start("node", program.toString(), "b", ports.get(1).toString());
        String configuration = Files.readString(Path.of("..", "deploy", "balancers", "haproxy.cfg"))
                .replace("/pools/demo/", "/pools/gateway/")
                .replace("127.0.0.1:8080", "127.0.0.1:" + ports.get(2))
                .replace("port 7402", "port " + node.url().substring(node.url().lastIndexOf(':') + 1))
                .replace(":9001", ":" + ports.get(0))
                .replace(":9002", ":" + ports.get(1));
        start(
                haproxy.toString(),
                "-db",
                "-f",
                Files.writeString(folder.resolve("haproxy.cfg"), configuration).toString());

        Client client = connect(ports.get(2));
        long epoch = client.epoch.join();
        signal(first, "STOP");
        await().atMost(PATIENCE).until(client.closed::isDone);

        assertThat(connect(ports.get(2)).epoch.join()).isGreaterThan(epoch);
    }

    @Test
    void firstJobOfTheGuideForNodeRuns() throws Exception {
        String job = "/v1/pools/billing/jobs/invoices";
        Process program = start(
                "node",
                installForNode(CLIENTS.resolve("examples/nightly/nightly.mjs")).toString());
        await("the record of the job")
                .ignoreExceptions()
                .until(() -> node.rest().read(job).getAsJsonObject("job").has("nextRun"));

        node.rest().send("POST", job + ":run", "{}");

        await().untilAsserted(() -> assertThat(output(program)).contains("invoices for"));
    }

    @Test
    void gunicornHandsOverWhenItReloadsAndLeavesWhenItStops() throws Exception {
        InstalledTools.require("gunicorn");
        assertPasses("recipes", "env", twoPorts(), "python3", "test_servers.py", "-k", "test_gunicorn");
    }

    @Test
    void fastApiRedirectsToThePrimary() throws Exception {
        InstalledTools.require("uvicorn");
        assertPasses("recipes", "env", twoPorts(), "python3", "test_servers.py", "-k", "test_fastapi");
    }

    @Test
    void pythonClientHoldsTheLeaseForThreadsOfFastApi() throws Exception {
        InstalledTools.require("uvicorn");
        assertPasses("python", "/usr/bin/python3", "-m", "unittest", "tests.fastapi_threads");
    }

    @Test
    void apSchedulerContinuesOnTheNextPrimary() throws Exception {
        InstalledTools.require(Files.exists(APSCHEDULER_PYTHON), "APScheduler (.ci/install-tools)");
        InstalledTools.require("python3");
        assertPasses(
                "recipes",
                "env",
                "APSCHEDULER_PYTHON=" + APSCHEDULER_PYTHON,
                "python3",
                "test_servers.py",
                "-k",
                "test_apscheduler");
    }

    @Test
    void pm2HandsOverWhenItReloadsAndLeavesWhenItStops() throws Exception {
        Path pm2 = InstalledTools.requireNpmPackage("pm2").resolve(".bin/pm2");
        InstalledTools.require("python3");
        assertPasses("recipes", "env", "PM2=" + pm2, "python3", "test_servers.py", "-k", "test_pm2");
    }

    @Test
    void goServerForwardsToThePrimary() throws Exception {
        InstalledTools.require("go");
        InstalledTools.require("python3");
        assertPasses(
                "recipes", "env", GO_CACHE, "GOPROXY=off", twoPorts(), "python3", "test_servers.py", "-k", "test_go");
    }

    @Test
    void goClientHasItsAbilitiesWithARealNode() throws Exception {
        InstalledTools.require("go");
        assertPasses("go", "env", GO_CACHE, "GOPROXY=off", "go", "test", "-count=1", "-run", "WithARealNode");
    }

    @Test
    void pythonClientHasItsAbilitiesWithARealNode() throws Exception {
        assertPasses("python", "python3", "-m", "unittest", "tests.test_abilities.ClusterTest");
    }

    @Test
    void nodeClientHasItsAbilitiesWithARealNode() throws Exception {
        assertPasses("node", "node", "test/abilities.test.js");
    }

    @Test
    void pythonClientRunsJobsWithARealNode() throws Exception {
        assertPasses("python", "python3", "-m", "unittest", "tests.test_jobs.ClusterJobsTest");
    }

    @Test
    void nodeClientRunsJobsWithARealNode() throws Exception {
        assertPasses("node", "node", "test/jobs.test.js");
    }

    /** Returns a copy of the program, beside which the client is installed. */
    private Path installForNode(Path program) throws IOException, InterruptedException {
        InstalledTools.require("node");
        Path installed = Files.createDirectory(folder.resolve("node_modules")).resolve("coordinator-client");
        assertThat(start("cp", "-r", CLIENTS.resolve("node").toString(), installed.toString())
                        .waitFor())
                .isZero();
        return Files.copy(program, folder.resolve(program.getFileName()));
    }

    private static String twoPorts() {
        return "TEST_PORTS=" + FreePorts.draw() + " " + FreePorts.draw();
    }

    /** Runs tests that are written in another language, in their folder. They end their own processes. */
    private void assertPasses(String clientFolder, String... command) throws IOException, InterruptedException {
        InstalledTools.require(command[0]);
        Process tests = start(CLIENTS.resolve(clientFolder), command);
        assertThat(tests.waitFor(5, TimeUnit.MINUTES)).as(output(tests)).isTrue();
        assertThat(tests.exitValue()).as(output(tests)).isZero();
    }

    /** Connects again until a gateway accepts the connection and sends something. */
    private static Client connect(int port) {
        return await().atMost(PATIENCE).until(() -> tryToConnect(port), client -> client.epoch.isDone());
    }

    /** HAProxy also closes a new connection if the node is late for two of its checks. */
    private static Client tryToConnect(int port) throws InterruptedException, ExecutionException {
        Client client = new Client();
        try {
            HttpClient.newHttpClient()
                    .newWebSocketBuilder()
                    .buildAsync(URI.create("ws://127.0.0.1:" + port + "/"), client)
                    .join();
        } catch (CompletionException refused) {
            return client;
        }
        CompletableFuture.anyOf(client.epoch, client.closed).get();
        return client;
    }

    private static final class Client implements WebSocket.Listener {

        final CompletableFuture<Long> epoch = new CompletableFuture<>();
        final CompletableFuture<Boolean> closed = new CompletableFuture<>();

        @Override
        public CompletionStage<?> onText(WebSocket socket, CharSequence text, boolean last) {
            epoch.complete(JsonParser.parseString(text.toString())
                    .getAsJsonObject()
                    .get("epoch")
                    .getAsLong());
            socket.request(1);
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
            closed.complete(true);
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public void onError(WebSocket socket, Throwable error) {
            closed.complete(true);
        }
    }

    /** A process that is frozen in a transaction of SQLite would block all others. */
    private void freezeOutsideOfATransaction(Process process) throws IOException, InterruptedException {
        for (int attempt = 0; attempt < 20; attempt++) {
            signal(process, "STOP");
            if (run("PRAGMA busy_timeout = 200", "BEGIN EXCLUSIVE", "ROLLBACK").exitValue() == 0) {
                return;
            }
            signal(process, "CONT");
        }
        throw new AssertionError("the database is always locked");
    }

    private static void signal(Process process, String name) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("kill", "-" + name, Long.toString(process.pid()))
                        .start()
                        .waitFor())
                .isZero();
    }

    private void order(int... ids) throws IOException, InterruptedException {
        sql(IntStream.of(ids)
                .mapToObj(id -> "INSERT INTO orders VALUES (" + id + ", " + 10 * id + ")")
                .toArray(String[]::new));
    }

    private void awaitOrdersAreBooked() {
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(500))
                .until(() -> sql("SELECT count(*) FROM orders").equals("0"));
    }

    private void createDatabase() throws IOException, InterruptedException {
        InstalledTools.require("python3");
        sql(Files.readString(RECIPES.resolve("schema.sql")).split(";"));
    }

    private String database() {
        return folder.resolve("app.db").toString();
    }

    /** Runs statements and returns their rows. */
    private String sql(String... statements) throws IOException, InterruptedException {
        Process process = run(statements);
        assertThat(process.exitValue()).as(output(process)).isZero();
        return output(process).strip();
    }

    private Process run(String... statements) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("python3", "-c", SQL, database()));
        command.addAll(List.of(statements));
        Process process = start(command.toArray(String[]::new));
        process.waitFor();
        return process;
    }

    private Process python(String recipe, String instance) throws IOException {
        return start("python3", RECIPES.resolve(recipe).toString(), database(), instance);
    }

    private void assertEnds(Process process) throws IOException, InterruptedException {
        assertThat(process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).as(output(process)).isZero();
    }

    private Process start(String... command) throws IOException {
        return start(folder, command);
    }

    private Process start(Path directory, String... command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve(processes.size() + ".log").toFile());
        builder.environment().put("COORDINATOR_URLS", node.url());
        builder.environment().put("TEST_NODE_URL", node.url());
        builder.environment().put("PYTHONPATH", CLIENTS.resolve("python") + ":" + RECIPES);
        builder.environment().put("PYTHONDONTWRITEBYTECODE", "1");
        Process process = builder.start();
        processes.add(process);
        return process;
    }

    private String output(Process process) throws IOException {
        int number = IntStream.range(0, processes.size())
                .filter(each -> processes.get(each).equals(process))
                .findFirst()
                .orElseThrow();
        return Files.readString(folder.resolve(number + ".log"));
    }
}
