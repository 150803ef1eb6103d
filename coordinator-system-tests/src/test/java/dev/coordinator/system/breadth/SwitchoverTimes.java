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
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Switchovers at random moments, one at a time, with each client library, three nodes and the default lease.
 *
 * <p>Two processes of each client are instances in all its pools: {@link ManyPools}, or a program in {@code src/test/switchovers}. Their
 * arguments are the instance id, the nodes and the pools. They print {@code works POOL} when their work begins, and
 * {@code knows POOL} when they learn of another primary. In a pool whose name ends with {@code -writing}, the work writes a
 * checkpoint every 10 s.
 */
final class SwitchoverTimes {

    private static final int POOLS_OF_A_KIND = 12;
    private static final int MOVES_OF_A_POOL = 25;

    /** A term may outlast a long poll. */
    private static final int LONGEST_TERM_MILLIS = 17_000;

    /** The JVMs compile for a while after a start, and after their first move. */
    private static final Duration COMPILING = Duration.ofSeconds(3);

    private final BreadthTable table;
    private final DrawnInputs inputs;

    /** The lines that have arrived, by their text. */
    private final Map<String, BlockingQueue<Line>> lines = new ConcurrentHashMap<>();

    private record Line(String instance, long nanos) {}

    SwitchoverTimes(BreadthTable table, DrawnInputs inputs) {
        this.table = table;
        this.inputs = inputs;
    }

    void measure(Path folder) throws Exception {
        try (ClusterFixture cluster = new ClusterFixture(folder, ClusterSpec.nodes(3))) {
            List<Callable<Void>> moves = new ArrayList<>();
            for (JobClient client : JobClient.values()) {
                Program program = client.build(cluster, ManyPools.class, Path.of("src/test/switchovers/many_pools"));
                List<String> pools = startPools(client, program);
                Time.system().sleep(COMPILING);
                move(pools.getFirst(), client, "the first of new processes", cluster);
                pools.forEach(pool -> moves.add(movesOf(pool, client, cluster)));
            }
            Time.system().sleep(COMPILING);
            Concurrently.run(moves);
        }
    }

    private List<String> startPools(JobClient client, Program program) throws Exception {
        List<String> pools = inputs.pools(client.id(), POOLS_OF_A_KIND).stream()
                .flatMap(pool -> Stream.of(pool + "-quiet", pool + "-writing"))
                .toList();
        for (String pool : pools) {
            program.cluster().nodes().settings(pool, 30_000, 120_000);
        }
        start(program, client.id() + "-a", pools);
        start(program, client.id() + "-b", pools);
        for (String pool : pools) {
            awaitLine("works", pool, _ -> true);
            awaitLine("knows", pool, _ -> true);
        }
        return pools;
    }

    private Callable<Void> movesOf(String pool, JobClient client, ClusterFixture cluster) {
        String kind = pool.endsWith("-writing") ? "a checkpoint every 10 s" : "no checkpoints";
        List<Duration> terms = IntStream.range(0, MOVES_OF_A_POOL)
                .mapToObj(_ -> Duration.ofMillis(inputs.below(LONGEST_TERM_MILLIS)))
                .toList();
        return () -> {
            for (Duration term : terms) {
                Time.system().sleep(term);
                move(pool, client, kind, cluster);
            }
            return null;
        };
    }

    /** Nodes and instances share the CPUs of one machine, so concurrent moves would measure their queue. */
    private synchronized void move(String pool, JobClient client, String kind, ClusterFixture cluster)
            throws InterruptedException {
        long requested = System.nanoTime();
        PoolOperationsServiceGrpc.newBlockingStub(cluster.nodes().channel(0))
                .switchOver(SwitchOverRequest.newBuilder().setPool(pool).build());
        Line works = awaitLine("works", pool, _ -> true);
        Line knows = awaitLine(
                "knows",
                pool,
                line -> line.nanos() > requested && !line.instance().equals(works.instance()));
        table.row("switchover, until the successor works", client.label(), kind)
                .add(Duration.ofNanos(works.nanos() - requested));
        table.row("switchover, until the former primary knows it", client.label(), kind)
                .add(Duration.ofNanos(knows.nanos() - requested));
    }

    private void start(Program program, String instance, List<String> pools) throws IOException {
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
                        .forEach(text -> linesOf(text).add(new Line(instance, System.nanoTime()))));
    }

    /** Drops the lines before the one that is awaited. */
    private Line awaitLine(String verb, String pool, Predicate<Line> isAwaited) throws InterruptedException {
        String text = verb + " " + pool;
        Line line;
        do {
            line = Objects.requireNonNull(linesOf(text).poll(1, TimeUnit.MINUTES), "no line: " + text);
        } while (!isAwaited.test(line));
        return line;
    }

    private BlockingQueue<Line> linesOf(String text) {
        return lines.computeIfAbsent(text, _ -> new LinkedBlockingQueue<>());
    }
}
