package dev.coordinator.comparison;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;
import static org.awaitility.Awaitility.await;

import dev.coordinator.recipes.RealNode;
import dev.coordinator.spring.PrimaryOnly;
import dev.coordinator.testing.FreePorts;
import dev.coordinator.testing.PostgresServer;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * On a healthy primary, {@link ComparedApplication} behaves as it does without the starter. The test watches it from
 * outside, and stops it during a long job. The output of each process is in target/comparison.
 */
@Tag("integration")
final class WithAndWithoutStarterIT {

    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final Pattern SPAN = Pattern.compile("'([^']+)' : .*tracer: io\\.opentelemetry\\.spring-scheduling");

    @TempDir
    private static Path folder;

    @AutoClose
    private static PostgresServer postgres;

    @AutoClose
    private static RealNode node;

    /** @param spans "once" or "often" for each name */
    private record Seen(
            Set<String> health,
            Set<String> tasks,
            Map<String, String> spans,
            int exitStatus,
            String rows,
            String batch) {}

    @BeforeAll
    static void startServers() throws Exception {
        postgres = PostgresServer.start();
        node = RealNode.start("../deploy/bin/coordinator-server", folder);
    }

    @ParameterizedTest
    @ValueSource(strings = {"platform", "virtual"})
    void applicationBehavesAsItDoesWithoutTheStarter(String threads) throws Exception {
        String inTwelveHours =
                "0 0 " + LocalTime.now(ZoneOffset.UTC).plusHours(12).getHour() + " * * *";
        Seen plain;
        Seen guarded;
        try (ExecutorService both = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<Seen> without = both.submit(() -> watch(threads, false, inTwelveHours));
            guarded = watch(threads, true, inTwelveHours);
            plain = without.get();
        }

        assertThat(plain.rows()).isEqualTo("bill|" + ComparedApplication.BILLS + "\nbilled|1\nhourly|1");
        assertThat(plain.batch()).isEqualTo("COMPLETED");
        assertThat(plain.spans()).hasSize(4);
        assertThat(plain.tasks()).hasSize(5);
        String pool = get(node.url() + "/v1/pools/" + threads + "_guarded");
        assertSoftly(softly -> {
            softly.assertThat(guarded.health()).as("health").isEqualTo(plain.health());
            softly.assertThat(guarded.tasks()).as("scheduledtasks").isEqualTo(plain.tasks());
            softly.assertThat(guarded.spans()).as("spans").isEqualTo(plain.spans());
            softly.assertThat(guarded.exitStatus()).as("exit status").isEqualTo(plain.exitStatus());
            softly.assertThat(guarded.rows()).as("rows").isEqualTo(plain.rows());
            softly.assertThat(guarded.batch()).as("Spring Batch").isEqualTo(plain.batch());
            softly.assertThat(pool).as("the lease is released").contains("VACANT");
        });
    }

    /** Each process has its own pool and its own schema. */
    private static Seen watch(String threads, boolean hasStarter, String nightly) throws Exception {
        String name = threads + (hasStarter ? "_guarded" : "_plain");
        Path output = Files.createDirectories(Path.of("target/comparison")).resolve(name + ".txt");
        int port = FreePorts.draw();
        postgres.sql("CREATE SCHEMA " + name);
        Process process = start(name, threads, hasStarter, nightly, port, output);
        try {
            String actuator = "http://127.0.0.1:" + port + "/actuator/";
            awaitWhileAlive(process, () -> Files.readString(output).contains("Started ComparedApplication"));
            for (String method : List.of("unguarded", "poll", "cron")) {
                awaitWhileAlive(process, () -> count(name, method) >= 3);
            }
            Set<String> health = health(actuator, hasStarter);
            Set<String> tasks = tasks(actuator);
            Map<String, String> spans = spans(output);

            postgres.sql("INSERT INTO " + name + ".event (name) VALUES ('order')");
            awaitWhileAlive(process, () -> count(name, "bill") > 0);
            process.destroy();
            assertThat(process.waitFor(PATIENCE)).as(name + " ends").isTrue();

            String rows = postgres.sql("SELECT name, count(*) FROM " + name
                    + ".event WHERE name NOT IN ('unguarded', 'poll', 'cron') GROUP BY name ORDER BY name");
            String batch = postgres.sql("SELECT status FROM " + name + ".batch_job_execution");
            return new Seen(health, tasks, spans, process.exitValue(), rows, batch);
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    private static Process start(String name, String threads, boolean hasStarter, String nightly, int port, Path output)
            throws Exception {
        Path starter = Path.of(PrimaryOnly.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(entry -> hasStarter || !Path.of(entry).equals(starter))
                .collect(Collectors.joining(File.pathSeparator));
        ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Djava.io.tmpdir=" + folder,
                "-javaagent:target/opentelemetry-javaagent.jar",
                "-Dotel.traces.exporter=console",
                "-Dotel.metrics.exporter=none",
                "-Dotel.logs.exporter=none",
                // The other instrumentations would only slow the start down.
                "-Dotel.instrumentation.common.default-enabled=false",
                "-Dotel.instrumentation.spring-scheduling.enabled=true",
                "-Dotel.instrumentation.executors.enabled=true",
                "-cp",
                classPath,
                ComparedApplication.class.getName(),
                "--spring.config.name=comparison",
                "--spring.profiles.active=" + threads,
                "--spring.application.name=" + name,
                "--spring.datasource.url=" + postgres.url() + "&currentSchema=" + name,
                "--server.port=" + port,
                "--coordinator.endpoints=" + node.endpoint(),
                "--nightly=" + nightly);
        builder.environment().keySet().removeIf(key -> key.startsWith("COORDINATOR_") || key.startsWith("OTEL_"));
        return builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
    }

    /** Returns the status of the whole and of each part, except the starter's own. */
    private static Set<String> health(String actuator, boolean hasStarter) throws IOException {
        JsonNode health = new ObjectMapper().readTree(get(actuator + "health"));
        Set<String> parts = new TreeSet<>(Set.of(health.path("status").asString()));
        health.path("components")
                .forEachEntry((name, part) ->
                        parts.add(name + " " + part.path("status").asString()));
        assertThat(parts.remove("coordinator UP")).as("has the starter").isEqualTo(hasStarter);
        return parts;
    }

    /** Returns each task's kind, method and schedule, and whether it has run. */
    private static Set<String> tasks(String actuator) throws IOException {
        Set<String> found = new TreeSet<>();
        new ObjectMapper().readTree(get(actuator + "scheduledtasks")).forEachEntry((kind, tasks) -> {
            for (JsonNode task : tasks) {
                found.add(kind + " " + task.at("/runnable/target").asString("").replaceAll(".*\\$", "") + " "
                        + task.path("expression").asString("")
                        + task.path("interval").asString("")
                        + (task.hasNonNull("lastExecution") ? " has run" : ""));
            }
        });
        return found;
    }

    private static Map<String, String> spans(Path output) throws IOException {
        Map<String, String> spans = new TreeMap<>();
        SPAN.matcher(Files.readString(output))
                .results()
                .forEach(span -> spans.merge(span.group(1), "once", (_, _) -> "often"));
        return spans;
    }

    private static int count(String schema, String event) throws Exception {
        return Integer.parseInt(postgres.sql("SELECT count(*) FROM " + schema + ".event WHERE name = '" + event + "'"));
    }

    private static void awaitWhileAlive(Process process, Callable<Boolean> condition) {
        await().atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(500))
                .failFast("the application has ended", () -> !process.isAlive())
                .until(condition);
    }

    private static String get(String url) throws IOException {
        try (InputStream body = URI.create(url).toURL().openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
