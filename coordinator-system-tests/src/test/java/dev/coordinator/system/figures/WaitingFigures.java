package dev.coordinator.system.figures;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.server.node.CommandRun;
import dev.coordinator.system.harness.IdleConnections;
import dev.coordinator.system.harness.ServerProcess;
import dev.coordinator.system.harness.SteadyLoad;
import dev.coordinator.testing.FreePorts;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Benchmark of thousands of connections that wait over HTTP: memory of the node, and latency of check-ins beside them.
 * Asserts no time.
 */
@Tag("figures")
final class WaitingFigures {

    private static final int WAITERS = 5_000;
    private static final int SECONDS = 20;
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Pattern HEAP = Pattern.compile("(?m)^jvm_memory_used_bytes\\{area=\"heap\"} (\\S+)$");
    private static final Pattern RESIDENT = Pattern.compile("(?m)^process_resident_memory_bytes (\\S+)$");

    @TempDir
    Path folder;

    private final HttpClient client = HttpClient.newHttpClient();

    @Test
    void fiveThousandWaitingConnectionsBesideAThousandCheckInsASecond() throws Exception {
        List<Integer> ports = FreePorts.draw(3);
        Path configuration = Files.writeString(folder.resolve("node.yaml"), configuration(ports));
        Path log = folder.resolve("node.log");
        assertThat(CommandRun.logged(log, "bootstrap", "--config", configuration.toString()))
                .isZero();
        ServerProcess node = ServerProcess.start(configuration, log);
        ManagedChannel channel = Grpc.newChannelBuilder(
                        "127.0.0.1:" + ports.get(0), InsecureChannelCredentials.create())
                .build();
        try {
            await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() -> page(ports).contains("coordinator_raft_leading 1.0"));
            SteadyLoad.run(channel, SECONDS);
            print("without waiters", SteadyLoad.run(channel, SECONDS), page(ports));
            try (IdleConnections waiters = new IdleConnections(WAITERS, "127.0.0.1", ports.get(1))) {
                await().atMost(PATIENCE).until(() -> waiters.answered() >= WAITERS / 2);
                print(WAITERS + " waiters", SteadyLoad.run(channel, SECONDS), page(ports));
                assertThat(waiters.closed()).isZero();
                assertThat(page(ports)).contains("coordinator_watches " + WAITERS / 2 + ".0");
                // A response may be in flight at that moment, before the client waits again.
                await().atMost(PATIENCE)
                        .until(() -> page(ports).contains("coordinator_waiting_check_ins " + WAITERS / 2 + ".0"));
            }
        } finally {
            channel.shutdownNow();
            node.kill();
        }
    }

    private String configuration(List<Integer> ports) {
        return """
                node: {id: n0, data_dir: %s}
                cluster:
                  id: waiting
                  nodes: [{id: n0, api: "127.0.0.1:%d", raft: "127.0.0.1:%d"}]
                api: {limits: {max_watches: 10000}}
                http: {listen: "127.0.0.1:%d", max_connections: 20000}
                """.formatted(folder.resolve("data"), ports.get(0), ports.get(2), ports.get(1));
    }

    private String page(List<Integer> ports) throws IOException, InterruptedException {
        return client.send(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.get(1) + "/metrics"))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private static void print(String what, SteadyLoad load, String page) {
        System.out.printf(
                "FIGURE %s: %s; heap in use %.1f MiB, resident %.1f MiB%n",
                what, load, mebibytes(HEAP, page), mebibytes(RESIDENT, page));
    }

    private static double mebibytes(Pattern line, String page) {
        Matcher found = line.matcher(page);
        return found.find() ? Double.parseDouble(found.group(1)) / (1 << 20) : Double.NaN;
    }
}
