package dev.coordinator.system.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.system.harness.ClusterSpec;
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
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Three server processes that can be made sick with the JDK alone, each with an instance that checks in constantly. */
public final class SickCluster {

    static final Duration PATIENCE = Duration.ofSeconds(90);

    private final Path folder;
    private final List<SickNode> patients =
            Stream.generate(() -> new SickNode("127.0.0.1")).limit(3).toList();
    private final List<CheckInProbe> probes = new ArrayList<>();
    private final List<AutoCloseable> cures = new ArrayList<>();
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(3);
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final NodeCluster nodes;
    private int pools;

    public SickCluster(Path folder) throws IOException, InterruptedException {
        this.folder = folder;
        nodes = ClusterSpec.nodes(3).startedBy(this::start).start(folder);
        for (int node = 0; node < 3; node++) {
            CheckInProbe probe = new CheckInProbe(client, nodes.http(node));
            String pool = "probe-" + node;
            probes.add(probe);
            Future<?> unused = threads.scheduleWithFixedDelay(() -> probe.checkIn(pool), 0, 10, TimeUnit.MILLISECONDS);
        }
    }

    private ServerProcess start(int node, Path configuration, Path output) throws IOException {
        String options = "-Xmx128m " + patients.get(node).debuggerOption() + " "
                + HeapFiller.option(folder.resolve("filler-" + node + ".jar"), leakFlag(node));
        return patients.get(node).start(List.of(), ServerProcess.THIS_RELEASE, configuration, output, options);
    }

    private Path leakFlag(int node) {
        return folder.resolve("leak-" + node);
    }

    public NodeCluster nodes() {
        return nodes;
    }

    public CheckInProbe probe(int node) {
        return probes.get(node);
    }

    /** Makes a node sick until {@link #cure}. */
    public void infect(int node, Sickness sickness) throws IOException {
        cures.add(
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

    public void cure() throws Exception {
        for (AutoCloseable cure : cures) {
            cure.close();
        }
        cures.clear();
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
            cure();
        } finally {
            threads.shutdownNow();
            nodes.stop();
        }
    }
}
