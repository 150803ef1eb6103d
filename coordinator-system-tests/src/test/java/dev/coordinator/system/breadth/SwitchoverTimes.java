package dev.coordinator.system.breadth;

import dev.coordinator.system.harness.ClusterFixture;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.jobs.JobClient;
import dev.coordinator.system.jobs.JobClient.Program;
import dev.coordinator.time.Time;
import dev.coordinator.v1.PoolOperationsServiceGrpc;
import dev.coordinator.v1.SwitchOverRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Switchovers at random moments, with each client library, three nodes and the default lease.
 *
 * <p>Two processes are instances in all pools: {@link ManyPools}, or a program in {@code src/test/switchovers}. Their
 * arguments are the instance id, the nodes and the pools. They print {@code works POOL} when their work begins, and
 * {@code knows POOL} when they learn of another primary. In a pool whose name ends with {@code -writing}, the work writes a
 * checkpoint every 10 s.
 */
final class SwitchoverTimes {

    private static final int POOLS_OF_A_KIND = 75;
    private static final int MOVES_OF_A_POOL = 4;

    /** A term may outlast a long poll. */
    private static final int LONGEST_TERM_MILLIS = 17_000;

    private final BreadthTable table;
    private final DrawnInputs inputs;

    /** The times at which the lines have arrived, by their text. */
    private final Map<String, BlockingQueue<Long>> lines = new ConcurrentHashMap<>();

    SwitchoverTimes(BreadthTable table, DrawnInputs inputs) {
        this.table = table;
        this.inputs = inputs;
    }

    void measure(Path folder) throws Exception {
        try (ClusterFixture cluster = new ClusterFixture(folder, ClusterSpec.nodes(3))) {
            for (JobClient client : JobClient.values()) {
                measure(client, client.build(cluster, ManyPools.class, Path.of("src/test/switchovers/many_pools")));
            }
        }
    }

    private void measure(JobClient client, Program program) throws Exception {
        List<String> pools = inputs.pools(client.id(), POOLS_OF_A_KIND).stream()
                .flatMap(pool -> Stream.of(pool + "-quiet", pool + "-writing"))
                .toList();
        for (String pool : pools) {
            program.cluster().nodes().settings(pool, 30_000, 120_000);
        }
        List<Process> instances = List.of(start(program, "a", pools), start(program, "b", pools));
        for (String pool : pools) {
            awaitLine("works", pool);
            awaitLine("knows", pool);
        }

        Concurrently.run(pools.stream()
                .map(pool -> movesOf(pool, client, program.cluster()))
                .toList());

        for (Process instance : instances) {
            instance.destroyForcibly().waitFor();
        }
    }

    private Callable<Void> movesOf(String pool, JobClient client, ClusterFixture cluster) {
        String kind = pool.endsWith("-writing") ? "a checkpoint every 10 s" : "no checkpoints";
        List<Duration> terms = IntStream.range(0, MOVES_OF_A_POOL)
                .mapToObj(_ -> Duration.ofMillis(inputs.below(LONGEST_TERM_MILLIS)))
                .toList();
        return () -> {
            for (Duration term : terms) {
                Time.system().sleep(term);
                long requested = System.nanoTime();
                PoolOperationsServiceGrpc.newBlockingStub(cluster.nodes().channel(0))
                        .switchOver(SwitchOverRequest.newBuilder().setPool(pool).build());
                table.row("switchover, until the successor works", client.label(), kind)
                        .add(Duration.ofNanos(awaitLine("works", pool) - requested));
                table.row("switchover, until the former primary knows it", client.label(), kind)
                        .add(Duration.ofNanos(awaitLine("knows", pool) - requested));
            }
            return null;
        };
    }

    private Process start(Program program, String instance, List<String> pools) throws IOException {
        List<String> command = new ArrayList<>(program.command());
        command.addAll(List.of(instance, program.nodes()));
        command.addAll(pools);
        Process process = program.cluster()
                .started(ClusterFixture.withCleanEnvironment(Map.of(), command.toArray(String[]::new))
                        .redirectError(program.cluster().file(instance + ".log").toFile()));
        Thread.ofPlatform()
                .daemon()
                .start(() -> process.inputReader()
                        .lines()
                        .forEach(line -> timesOf(line).add(System.nanoTime())));
        return process;
    }

    private long awaitLine(String verb, String pool) throws InterruptedException {
        String words = verb + " " + pool;
        return Objects.requireNonNull(timesOf(words).poll(1, TimeUnit.MINUTES), "no line: " + words);
    }

    private BlockingQueue<Long> timesOf(String words) {
        return lines.computeIfAbsent(words, _ -> new LinkedBlockingQueue<>());
    }
}
