package dev.coordinator.example;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.recipes.RealNode;
import dev.coordinator.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two instances of the example in one pool, with a real node. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
final class FailoverIT {

    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final String LEDGER = "ledger.txt";

    /** Accepts status and details in any order. */
    private static final Pattern UP_WITH_ROLE =
            Pattern.compile("\"coordinator\":\\{(?=[^}]*}?[^}]*\"status\":\"UP\")[^}]*\"role\":\"(\\w+)\"");

    private final HttpClient client = HttpClient.newHttpClient();
    private final List<Process> processes = new ArrayList<>();

    @TempDir
    private Path folder;

    @AfterEach
    void stop() throws InterruptedException {
        for (Process process : processes) {
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void nextInstanceTakesOverFromAKilledOneAndHandsOverWhenItStops() throws Exception {
        try (RealNode node = RealNode.start("../deploy/bin/coordinator-server", folder)) {
            failOverAndStop(node);
        }
    }

    private void failOverAndStop(RealNode node) throws Exception {
        String http = node.url();
        Example first = startExample(node);
        Example second = startExample(node);
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> Stream.of(roleOf(first), roleOf(second))
                        .sorted()
                        .toList()
                        .equals(List.of("PRIMARY", "STANDBY")));
        await().atMost(PATIENCE).until(() -> latestWriter() != 0);
        Example primary = latestWriter() == first.process().pid() ? first : second;
        Example next = primary.equals(first) ? second : first;

        primary.process().destroyForcibly().waitFor();
        await().atMost(PATIENCE).until(() -> latestWriter() == next.process().pid());
        assertThat(get(http + "/v1/pools/billing/history").body()).contains("CHANGE_CAUSE_EXPIRED");
        assertThat(roleOf(next)).isEqualTo("PRIMARY");
        assertThat(get(next.actuator() + "info").body()).contains("\"role\":\"PRIMARY\"");
        assertThat(get(next.actuator() + "metrics/coordinator.client.primary").body())
                .contains("\"value\":1.0");

        next.process().destroy();
        next.process().waitFor();
        assertThat(get(http + "/v1/pools/billing").body()).contains("VACANT");
        assertThat(Files.readString(output(next.process())))
                .contains("left the pool billing", "Graceful shutdown complete");
        assertNoOverlap();
    }

    /** If runs of two instances overlapped, a lower epoch would follow a higher one, or two would share one. */
    private void assertNoOverlap() throws IOException {
        List<Entry> entries = ledger();
        assertThat(entries).extracting(Entry::epoch).isSorted();
        assertThat(entries.stream()
                        .collect(groupingBy(Entry::epoch, mapping(Entry::process, toSet())))
                        .values())
                .hasSizeGreaterThan(1)
                .allSatisfy(writers -> assertThat(writers).hasSize(1));
    }

    private record Entry(long epoch, long process) {}

    private List<Entry> ledger() throws IOException {
        Path file = folder.resolve(LEDGER);
        return Files.notExists(file)
                ? List.of()
                : Files.readAllLines(file).stream()
                        .map(line -> line.split(" "))
                        .map(entry -> new Entry(Long.parseLong(entry[0]), Long.parseLong(entry[1])))
                        .toList();
    }

    private long latestWriter() throws IOException {
        List<Entry> entries = ledger();
        return entries.isEmpty() ? 0 : entries.get(entries.size() - 1).process();
    }

    private record Example(Process process, String actuator) {}

    /** Returns the role that an instance shows whose health is UP. */
    private String roleOf(Example example) throws IOException, InterruptedException {
        String health = get(example.actuator() + "health").body();
        Matcher role = UP_WITH_ROLE.matcher(health);
        return role.find() ? role.group(1) : health;
    }

    private Example startExample(RealNode node) throws IOException {
        int port = FreePorts.draw();
        Process process = start(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Djava.io.tmpdir=" + folder,
                "-cp",
                System.getProperty("java.class.path"),
                InvoiceApplication.class.getName(),
                "--coordinator.endpoints=" + node.endpoint(),
                "--server.address=127.0.0.1",
                "--server.port=" + port,
                "--invoices.ledger=" + folder.resolve(LEDGER));
        return new Example(process, "http://127.0.0.1:" + port + "/actuator/");
    }

    private Process start(String... command) throws IOException {
        Path output = Files.createTempFile(folder, "output", ".txt");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("COORDINATOR_"));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Process process = builder.start();
        processes.add(process);
        Files.move(output, output(process));
        return process;
    }

    private Path output(Process process) {
        return folder.resolve(process.pid() + ".txt");
    }

    private HttpResponse<String> get(String url) throws IOException, InterruptedException {
        return client.send(HttpRequest.newBuilder(URI.create(url)).build(), HttpResponse.BodyHandlers.ofString());
    }
}
