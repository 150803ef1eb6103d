package dev.coordinator.system.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.server.node.CommandRun;
import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.system.hostile.TargetNode;
import dev.coordinator.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One server process with little memory. Its raft port uses TLS, and its other ports are plaintext. */
public final class LoneNode implements AutoCloseable {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final List<Integer> ports = FreePorts.draw(3);
    private final HttpClient client = HttpClient.newHttpClient();
    private final ServerProcess process;

    /** @param more appended to its configuration */
    public LoneNode(Path folder, String memory, String more) throws IOException, InterruptedException {
        TestAuthority authority = new TestAuthority("The authority of one node");
        authority.writeTo(folder, "ca.crt");
        authority.node("n0").writeTo(folder, "n0");
        Path configuration = Files.writeString(folder.resolve("node.yaml"), configuration(folder) + more);
        Path log = folder.resolve("node.log");
        assertThat(CommandRun.logged(log, "bootstrap", "--config", configuration.toString()))
                .isZero();
        process = ServerProcess.start(configuration, log, memory);
        await().atMost(PATIENCE).ignoreExceptions().until(() -> metric("coordinator_raft_leading") == 1);
    }

    private String configuration(Path folder) {
        return """
                node: {id: n0, data_dir: %1$s/data}
                cluster:
                  id: lone
                  nodes: [{id: n0, api: "127.0.0.1:%2$d", raft: "127.0.0.1:%3$d"}]
                raft: {tls: {certificate: %1$s/n0.crt, key: %1$s/n0.key, ca: %1$s/ca.crt}}
                http: {listen: "127.0.0.1:%4$d"}
                """.formatted(folder, ports.get(0), ports.get(1), ports.get(2));
    }

    public TargetNode target() {
        return new TargetNode(ports.get(0), ports.get(2), ports.get(1));
    }

    public String api() {
        return "127.0.0.1:" + ports.get(0);
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    public String output() throws IOException {
        return process.output();
    }

    public double residentMebibytes() throws IOException, InterruptedException {
        return metric("process_resident_memory_bytes") / (1 << 20);
    }

    /** Reads a metric by its name, with its labels if it has some. */
    public double metric(String series) throws IOException, InterruptedException {
        String page = client.send(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.get(2) + "/metrics"))
                                .timeout(PATIENCE)
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .body();
        Matcher line =
                Pattern.compile("(?m)^" + Pattern.quote(series) + " (\\S+)$").matcher(page);
        return line.find() ? Double.parseDouble(line.group(1)) : 0;
    }

    @Override
    public void close() {
        try {
            process.kill();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
