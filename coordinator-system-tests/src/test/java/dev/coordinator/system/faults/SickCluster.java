package dev.coordinator.system.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.system.harness.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Three server processes that can be made sick with the JDK alone, each with an instance that checks in constantly. */
public final class SickCluster extends NodeStage {

    static final Duration PATIENCE = Duration.ofSeconds(90);

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final NodeCluster nodes;
    private int pools;

    public SickCluster(Path folder) throws IOException, InterruptedException {
        super(folder, 3, Optional.empty());
        nodes = spec(this::launch).start(folder);
        startProbes(client, node -> "probe-" + node, Duration.ofMillis(10));
    }

    private NodeLaunch launch(int node) throws IOException {
        String options = "-Xmx128m " + patients.get(node).debuggerOption() + " "
                + HeapFiller.option(folder.resolve("filler-" + node + ".jar"), leakFlag(node));
        return new NodeLaunch(ServerProcess.THIS_RELEASE, List.of(), options);
    }

    private Path leakFlag(int node) {
        return folder.resolve("leak-" + node);
    }

    @Override
    public NodeCluster nodes() {
        return nodes;
    }

    /** Makes a node sick until {@link #repair}. */
    public void infect(int node, Sickness sickness) throws IOException {
        untilRepair(
                switch (sickness) {
                    case HUNG_DISK, SLOW_DISK, BLOCKED_APPLY_THREAD, BLOCKED_RAFT_LOCK ->
                        patients.get(node).holdThreads(sickness);
                    case BLOCKED_OUTPUT -> blockOutput(node);
                    case LACK_OF_MEMORY -> {
                        Path flag = Files.createFile(leakFlag(node));
                        yield () -> Files.delete(flag);
                    }
                });
    }

    private AutoCloseable blockOutput(int node) {
        AutoCloseable cure = patients.get(node).blockOutput();
        CheckInProbe granting = new CheckInProbe(client, nodes.http(node));
        IntStream.range(0, SickNode.GRANTS_TO_FILL_A_PIPE).forEach(each -> granting.checkIn("p".repeat(240) + pools++));
        return cure;
    }

    /** Waits until this many further check-ins have succeeded at a node. */
    public void awaitCheckIns(int node, int count) {
        long before = probe(node).answered();
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(probe(node).answered())
                        .as(
                                "check-ins at n%d; last failure: %s",
                                node, probe(node).lastFailure())
                        .isGreaterThanOrEqualTo(before + count));
    }

    /** Status and body of a page of a node. */
    String page(int node, String path) throws IOException, InterruptedException {
        HttpResponse<String> response = client.send(
                HttpRequest.newBuilder(URI.create("http://" + nodes.http(node) + path))
                        .timeout(PATIENCE)
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    public void stop() throws Exception {
        try {
            repair();
        } finally {
            stopProbes();
            nodes.stop();
        }
    }
}
