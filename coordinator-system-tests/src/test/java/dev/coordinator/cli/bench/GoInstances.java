package dev.coordinator.cli.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.coordinator.client.tls.ClientTls;
import dev.coordinator.system.harness.GoProgram;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Process that runs instances with a Go client, from the program in {@code src/test/election}.
 *
 * <p>Its arguments are the files of the CA, the certificate and the key. It reads the lines "start POOL NUMBER NODE" and
 * "stop POOL NUMBER", and prints "EVENT POOL NUMBER NANOS". The events "started" and "stopped" have the time at which that
 * step began; the others are "joined" and "working". At the end of its input, the program exits.
 */
final class GoInstances implements AutoCloseable {

    private static final Path SOURCES = Path.of("src/test/election").toAbsolutePath();

    /** The default is that of Debian's package {@code golang-etcd-server-dev}. */
    private static final Path ETCD_GOPATH = Path.of(System.getProperty("election.gopath", "/usr/share/gocode"));

    private final Process process;
    private final PrintStream input;
    private final Map<String, CompletableFuture<Long>> events = new ConcurrentHashMap<>();

    GoInstances(Path program, ClientTls tls) throws IOException {
        ClientTls.Own own = tls.own().orElseThrow();
        process = new ProcessBuilder(
                        program.toString(),
                        tls.authorities().orElseThrow().toString(),
                        own.certificate().toString(),
                        own.key().toString())
                .redirectErrorStream(true)
                .start();
        input = new PrintStream(process.getOutputStream(), true, UTF_8);
        BufferedReader output = process.inputReader(UTF_8);
        new Thread(() -> output.lines().forEach(this::record), "output-" + process.pid()).start();
    }

    /** Builds the program with Coordinator's client. */
    static Path buildOwn(Path folder) throws IOException, InterruptedException {
        return GoProgram.build(
                SOURCES, List.of("main.go", "coordinator.go"), Map.of(), Files.createTempDirectory(folder, "go"));
    }

    /** Builds the program with etcd's client; empty if its source isn't installed. */
    static Optional<Path> buildEtcd(Path folder) throws IOException, InterruptedException {
        if (!Files.isDirectory(ETCD_GOPATH.resolve("src/go.etcd.io/etcd/clientv3"))) {
            return Optional.empty();
        }
        return Optional.of(GoProgram.build(
                SOURCES,
                List.of("main.go", "etcd.go"),
                Map.of("GO111MODULE", "off", "GOPATH", ETCD_GOPATH.toString()),
                Files.createTempDirectory(folder, "go")));
    }

    private void record(String line) {
        if (line.matches("[a-z]+ \\S+ \\d+ \\d+")) {
            int split = line.lastIndexOf(' ');
            event(line.substring(0, split)).complete(Long.parseLong(line.substring(split + 1)));
        } else {
            System.out.println("Go: " + line);
        }
    }

    private CompletableFuture<Long> event(String name) {
        return events.computeIfAbsent(name, first -> new CompletableFuture<>());
    }

    private long await(String name) {
        return event(name).orTimeout(1, TimeUnit.MINUTES).join();
    }

    /** @param number counts the instances of the pool, from 1 */
    ElectionClient start(String node, String pool, int number) {
        String instance = pool + " " + number;
        input.println("start " + instance + " " + node);
        return new ElectionClient() {
            @Override
            public long startNanos() {
                return await("started " + instance);
            }

            @Override
            public CompletableFuture<Long> elected() {
                return event("working " + instance);
            }

            @Override
            public boolean hasJoined() {
                return event("joined " + instance).isDone();
            }

            @Override
            public long shutDown() {
                input.println("stop " + instance);
                return await("stopped " + instance);
            }
        };
    }

    @Override
    public void close() {
        process.toHandle().destroyForcibly();
        process.onExit().join();
    }
}
