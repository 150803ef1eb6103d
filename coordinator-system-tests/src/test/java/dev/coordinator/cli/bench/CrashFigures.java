package dev.coordinator.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.cli.bench.CrashPool.Mode;
import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.system.harness.ClusterFixture;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.testing.InstalledTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Benchmark of the time from {@code kill -9} of a primary until its successor works, beside etcd and PostgreSQL: three
 * nodes with TLS, and default settings. It fails if work overlaps, or if the wrong instance follows.
 *
 * <p>It runs in rounds. Each starts a successor in every pool, on all processors, and then kills the primaries one at a
 * time. {@code docs/reference/figures.md} says how it is run: {@code -Plong -Drun=crash}
 */
@Tag("crash")
final class CrashFigures {

    private static final String ALL = "java,spring,python,node,go,etcd,postgres";
    private static final List<String> SELECTED =
            List.of(System.getProperty("crash.clients", ALL).split(","));
    private static final int KILLS = Integer.getInteger("crash.kills", 100);
    private static final boolean USES_CDS = Boolean.parseBoolean(System.getProperty("crash.cds", "true"));

    /** More pools need more first primaries; fewer need more rounds, each with a wait for its standbys. */
    private static final int POOLS_PER_ROW = Math.min(5, (KILLS + 1) / 2);

    @TempDir
    Path folder;

    private final TestAuthority authority = new TestAuthority("An authority");
    private final TimedProcess.Group processes = new TimedProcess.Group();
    private final ExecutorService starters =
            Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors());
    private final ExecutorService etcdThread = Executors.newSingleThreadExecutor();
    private final Map<String, List<Duration>> results = new LinkedHashMap<>();
    private final long beganNanos = System.nanoTime();

    private record RowPool(String row, int number, CrashPool pool) {}

    @AfterEach
    void stop() throws InterruptedException {
        starters.shutdownNow();
        etcdThread.shutdownNow();
        processes.close();
        assertThat(etcdThread.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
    }

    @Test
    @Timeout(value = 3, unit = TimeUnit.HOURS)
    void killPrimaries() throws Exception {
        assertThat(SELECTED).as("crash.clients").isSubsetOf(ALL.split(","));
        assertThat(KILLS).as("crash.kills").isPositive();
        Future<List<Duration>> etcd = startEtcdElections();
        NodeCluster nodes = ClusterSpec.nodes(3).withTls(authority).start(folder);
        try {
            startAgents(nodes);
            List<RowPool> pools = createPools(nodes);
            progress("the pools have their first primaries");
            results.put("etcd election", etcd.get());
            if (SELECTED.contains("postgres")) {
                results.put("PostgreSQL advisory lock", PeerCrashes.advisoryLocks(KILLS, authority, folder));
            }
            progress("the peers are measured");
            for (int done = 0; done < KILLS; done += POOLS_PER_ROW) {
                int count = Math.min(POOLS_PER_ROW, KILLS - done);
                runRound(pools.stream().filter(each -> each.number() < count).toList());
                progress((done + count) + " kills in each row");
            }
        } finally {
            printResults();
            nodes.stop();
        }
    }

    /** These only wait for leases to end, so they run during the preparation of the other rows. */
    private Future<List<Duration>> startEtcdElections() {
        boolean isSelected = SELECTED.contains("etcd");
        if (isSelected) {
            InstalledTools.require("etcd");
            InstalledTools.require("etcdctl");
        }
        return etcdThread.submit(() -> isSelected ? PeerCrashes.etcdElections(KILLS, folder) : List.of());
    }

    /** The instances a and b have an agent each, as on two hosts. Each agent uses a follower, which is the longer way. */
    private void startAgents(NodeCluster nodes) throws IOException {
        int node = nodes.awaitLeader();
        for (String instance : List.of("a", "b")) {
            node = (node + 1) % 3;
            processes.start(List.of(
                    ClusterFixture.BIN.resolve("coordctl").toString(),
                    "agent",
                    "--endpoints=" + nodes.api(node),
                    "--ca=" + authorityFile(),
                    "--sockets=" + Files.createDirectory(folder.resolve(instance))));
        }
        await("the agents")
                .until(() ->
                        Files.exists(folder.resolve("a/http.sock")) && Files.exists(folder.resolve("b/http.sock")));
    }

    private List<RowPool> createPools(NodeCluster nodes) throws InterruptedException, ExecutionException {
        List<CrashClient> clients = Stream.of(CrashClient.values())
                .filter(client -> SELECTED.contains(client.label()))
                .toList();
        List<List<String>> commands = runOnAllProcessors(clients.stream()
                .<Callable<List<String>>>map(client -> () -> build(client, nodes))
                .toList());
        List<Callable<RowPool>> creations = new ArrayList<>();
        for (Mode mode : Mode.values()) {
            for (CrashClient client : clients) {
                String row = client.label() + (mode == Mode.AGENT ? ", agent" : ", state directory");
                List<String> command = commands.get(clients.indexOf(client));
                results.put(row, new ArrayList<>());
                IntStream.range(0, POOLS_PER_ROW).forEach(number -> {
                    String name = row.replaceAll("\\W+", "-") + "-" + number;
                    CrashPool.Launcher launcher =
                            instance -> start(command, arguments(client, mode, name, instance, nodes));
                    creations.add(
                            () -> new RowPool(row, number, new CrashPool(name, mode, launcher, nodes.channel(0))));
                });
            }
        }
        return runOnAllProcessors(creations);
    }

    /** Returns the command of a client's program. For a JVM, one run as primary creates a CDS archive. */
    private List<String> build(CrashClient client, NodeCluster nodes) throws IOException, InterruptedException {
        Path own = Files.createDirectory(folder.resolve(client.label()));
        List<String> command = client.build(own);
        if (!client.isJvm() || !USES_CDS) {
            return command;
        }
        Path archive = own.resolve("classes.jsa");
        TimedProcess training = start(
                withJvmOption(command, "-XX:ArchiveClassesAtExit=" + archive),
                arguments(client, Mode.STATE_DIRECTORY, client.label() + "-training", "a", nodes));
        training.send("\n");
        training.awaitLine("working ");
        training.closeInput();
        training.awaitExit();
        assertThat(archive).as("archive of %s", training).exists();
        return withJvmOption(command, "-XX:SharedArchiveFile=" + archive);
    }

    private static List<String> withJvmOption(List<String> command, String option) {
        List<String> longer = new ArrayList<>(command);
        longer.add(1, option);
        return longer;
    }

    private List<String> arguments(CrashClient client, Mode mode, String pool, String instance, NodeCluster nodes) {
        if (mode == Mode.AGENT) {
            Path socket = folder.resolve(instance).resolve(client.isJvm() ? "api.sock" : "http.sock");
            return List.of(pool, instance, "unix:" + socket, "", "");
        }
        String addresses = IntStream.range(0, 3)
                .mapToObj(node -> client.isJvm() ? nodes.api(node) : nodes.http(node))
                .collect(Collectors.joining(","));
        return List.of(
                pool, instance, addresses, authorityFile(), folder.resolve(pool).toString());
    }

    private String authorityFile() {
        return folder.resolve("ca.crt").toString();
    }

    private TimedProcess start(List<String> command, List<String> arguments) throws IOException {
        return processes.start(
                Stream.concat(command.stream(), arguments.stream()).toList());
    }

    /** The standbys come first in the list, so they settle while the other processes start. */
    private void runRound(List<RowPool> pools) throws IOException, InterruptedException, ExecutionException {
        runOnAllProcessors(pools.stream()
                .<Callable<RowPool>>map(each -> () -> {
                    each.pool().prepareSuccessor();
                    return each;
                })
                .toList());
        for (RowPool each : pools) {
            Duration time = each.pool().crash();
            results.computeIfAbsent(each.row(), row -> new ArrayList<>()).add(time);
        }
    }

    private <T> List<T> runOnAllProcessors(List<Callable<T>> tasks) throws InterruptedException, ExecutionException {
        List<T> values = new ArrayList<>();
        for (Future<T> task : starters.invokeAll(tasks)) {
            values.add(task.get());
        }
        return values;
    }

    private void progress(String state) {
        System.out.printf(
                Locale.ROOT, "After %d s: %s%n", TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - beganNanos), state);
    }

    private void printResults() {
        results.values().removeIf(List::isEmpty);
        results.forEach((row, times) -> System.out.println("Milliseconds of " + row + ": "
                + times.stream().map(Duration::toMillis).toList()));
        results.forEach((row, times) -> System.out.printf(
                Locale.ROOT,
                "CRASH %-26s %3d kills, median %8.1f ms, p99 %8.1f ms, worst %8.1f ms%n",
                row + ":",
                times.size(),
                percentileMillis(times, 50),
                percentileMillis(times, 99),
                percentileMillis(times, 100)));
    }

    /** By nearest rank: of 100 times, p99 is the second longest. */
    private static double percentileMillis(List<Duration> times, int percent) {
        int rank = (times.size() * percent + 99) / 100;
        return times.stream().sorted().toList().get(rank - 1).toNanos() / 1e6;
    }
}
