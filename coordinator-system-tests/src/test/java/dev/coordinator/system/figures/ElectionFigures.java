package dev.coordinator.system.figures;

import static org.awaitility.Awaitility.await;

import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.NodeCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Benchmark of the first election among three new nodes, by their logs: from the start of the processes, and from the
 * moment when two of them listen; with and without TLS between nodes, alternating. Prints the times and asserts
 * nothing.
 */
@Tag("figures")
final class ElectionFigures {

    private static final int ROUNDS = Integer.getInteger("elections", 10);

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** Times in milliseconds. */
    private record Took(long sinceStart, long sinceTwoListened) {}

    @TempDir
    Path folder;

    @Test
    void firstLeader() throws Exception {
        TestAuthority authority = new TestAuthority("An authority");
        authority.writeTo(folder, "ca.crt");
        authority.node("node").writeTo(folder, "node");
        String tlsLabel =
                "raft: {tls: {certificate: %1$s/node.crt, key: %1$s/node.key, ca: %1$s/ca.crt}}%n".formatted(folder);
        List<Took> plaintext = new ArrayList<>();
        List<Took> tls = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            plaintext.add(took(ClusterSpec.nodes(3).withJavaOptions("-Xmx256m").launch(place("plaintext-" + round))));
            tls.add(took(ClusterSpec.nodes(3)
                    .withJavaOptions("-Xmx256m")
                    .with(tlsLabel)
                    .launch(place("tls-" + round))));
        }
        print("plaintext", plaintext);
        print("TLS", tls);
    }

    private Path place(String name) throws IOException {
        return Files.createDirectory(folder.resolve(name));
    }

    private static Took took(NodeCluster nodes) throws Exception {
        try {
            await().atMost(PATIENCE)
                    .until(() -> !timesOf(" event=leadership-gained ", nodes).isEmpty());
            long led = timesOf(" event=leadership-gained ", nodes).get(0);
            return new Took(
                    led - nodes.process(0).startedAt().toEpochMilli(),
                    led - timesOf(" event=started ", nodes).get(1));
        } finally {
            nodes.stop();
        }
    }

    /** Times of an event on all nodes, sorted. */
    private static List<Long> timesOf(String event, NodeCluster nodes) throws IOException {
        List<Long> millis = new ArrayList<>();
        for (int node = 0; node < 3; node++) {
            nodes.process(node)
                    .output()
                    .lines()
                    .filter(line -> line.contains(event))
                    .forEach(line -> millis.add(
                            Instant.parse(line.substring(0, line.indexOf(' '))).toEpochMilli()));
        }
        Collections.sort(millis);
        return millis;
    }

    private static void print(String how, List<Took> all) {
        System.out.printf(
                "FIGURE first leader of three nodes, %s: %d ms after their start, %d ms after two listened%n",
                how, median(all, Took::sinceStart), median(all, Took::sinceTwoListened));
    }

    private static long median(List<Took> all, ToLongFunction<Took> which) {
        return all.stream()
                .mapToLong(which)
                .sorted()
                .skip(all.size() / 2)
                .findFirst()
                .orElseThrow();
    }
}
