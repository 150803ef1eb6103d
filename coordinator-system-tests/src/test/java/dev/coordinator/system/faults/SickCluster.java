package dev.coordinator.system.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.common.io.DurableFiles;
import dev.coordinator.lease.LeaseStateMachine;
import dev.coordinator.system.harness.ServerProcess;
import dev.coordinator.system.harness.ThreeNodes;
import dev.coordinator.testing.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Three server processes that can be made sick with the JDK alone, each with an instance that checks in constantly. */
public final class SickCluster {

    static final Duration PATIENCE = Duration.ofSeconds(90);

    private static final String LOG_WRITE = "com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage#appendEntries";
    private static final String FILE_WRITE = DurableFiles.class.getName() + "#writeText";

    /** Each is logged in a line of more than 300 bytes, and a pipe holds 64 KiB. */
    private static final int GRANTS_TO_FILL_A_PIPE = 400;

    private final Path folder;
    private final List<Integer> debuggerPorts = FreePorts.draw(3);
    private final List<CheckInProbe> probes = new ArrayList<>();
    private final List<AutoCloseable> cures = new ArrayList<>();
    private final Map<Integer, CompletableFuture<Boolean>> outputIsRead = new ConcurrentHashMap<>();
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(6);
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ThreeNodes nodes;
    private int pools;

    public SickCluster(Path folder) throws IOException, InterruptedException {
        this.folder = folder;
        nodes = ThreeNodes.startedBy(folder, this::start);
        for (int node = 0; node < 3; node++) {
            CheckInProbe probe = new CheckInProbe(client, nodes.http(node));
            String pool = "probe-" + node;
            probes.add(probe);
            Future<?> unused = threads.scheduleWithFixedDelay(() -> probe.checkIn(pool), 0, 10, TimeUnit.MILLISECONDS);
        }
    }

    private ServerProcess start(int node, Path configuration, Path output) throws IOException {
        String options = String.join(
                " ",
                "-Xmx128m",
                ThreadHolder.option(debuggerPorts.get(node)),
                HeapFiller.option(folder.resolve("filler-" + node + ".jar"), leakFlag(node)));
        ServerProcess process = ServerProcess.startPiped(configuration, output, options);
        threads.execute(() -> collect(node, process.pipe(), output));
        return process;
    }

    /** The log collector of a node. */
    private void collect(int node, InputStream pipe, Path output) {
        byte[] buffer = new byte[4_096];
        try (OutputStream file = Files.newOutputStream(output, StandardOpenOption.APPEND)) {
            for (int read = pipe.read(buffer); read >= 0; read = pipe.read(buffer)) {
                outputIsRead
                        .getOrDefault(node, CompletableFuture.completedFuture(true))
                        .join();
                file.write(buffer, 0, read);
            }
        } catch (IOException killed) {
            return;
        }
    }

    private Path leakFlag(int node) {
        return folder.resolve("leak-" + node);
    }

    public ThreeNodes nodes() {
        return nodes;
    }

    public CheckInProbe probe(int node) {
        return probes.get(node);
    }

    /** Makes a node sick until {@link #cure}. */
    public void infect(int node, Sickness sickness) throws IOException {
        int port = debuggerPorts.get(node);
        Duration forever = Duration.ofHours(1);
        cures.add(
                switch (sickness) {
                    case HUNG_DISK -> new ThreadHolder(port, forever, LOG_WRITE, FILE_WRITE);
                    case SLOW_DISK -> new ThreadHolder(port, Duration.ofSeconds(1), LOG_WRITE, FILE_WRITE);
                    case BLOCKED_APPLY_THREAD ->
                        new ThreadHolder(port, forever, LeaseStateMachine.class.getName() + "#apply");
                    case BLOCKED_RAFT_LOCK ->
                        new ThreadHolder(
                                port, forever, "com.alipay.sofa.jraft.storage.impl.LogManagerImpl#appendEntries");
                    case BLOCKED_OUTPUT -> blockOutput(node);
                    case LACK_OF_MEMORY -> {
                        Path flag = Files.createFile(leakFlag(node));
                        yield () -> Files.delete(flag);
                    }
                });
    }

    private AutoCloseable blockOutput(int node) {
        CompletableFuture<Boolean> isRead = new CompletableFuture<>();
        outputIsRead.put(node, isRead);
        CheckInProbe granting = new CheckInProbe(client, nodes.http(node));
        IntStream.range(0, GRANTS_TO_FILL_A_PIPE).forEach(each -> granting.checkIn("p".repeat(240) + pools++));
        return () -> isRead.complete(true);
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
