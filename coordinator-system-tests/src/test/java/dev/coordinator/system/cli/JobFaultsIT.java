package dev.coordinator.system.cli;

import static dev.coordinator.system.harness.ClusterFixture.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonObject;
import dev.coordinator.host.run.SkewedRun;
import dev.coordinator.system.harness.ClusterCli;
import dev.coordinator.system.harness.ClusterFixture;
import dev.coordinator.testing.JobLedger;
import dev.coordinator.v1.NodeRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A job that is due every two seconds, under three {@code coordctl run} with skewed clocks and three nodes. One fault of
 * each kind, or {@code -Djobs.faults} in random order.
 */
@Tag("jobs")
@Tag("operations")
final class JobFaultsIT {

    private static final String POOL = "ticks";
    private static final List<Integer> SKEW_MILLIS = List.of(-1_500, 0, 2_500);
    private static final int FAULTS = Integer.getInteger("jobs.faults", Fault.values().length);
    private static final long SEED = Long.getLong("seed", 1);

    /** Short in a long test, so that faults can follow each other quickly. */
    private static final int TTL_MILLIS = FAULTS > Fault.values().length ? 2_000 : 4_000;

    private static final String PROGRAM = """
        echo "started $COORDINATOR_DUE" >>"$0"
        sleep 0.$((RANDOM % 8))
        echo "done $COORDINATOR_DUE" >>"$0"
        """;

    private enum Fault {
        KILL,
        FREEZE,
        SWITCHOVER,
        LEADER
    }

    @TempDir
    private Path folder;

    private final Random random = new Random(SEED);
    private final List<Process> instances = new ArrayList<>();
    private ClusterFixture cluster;
    private int leaderFaults;

    @BeforeEach
    void start() throws Exception {
        assumeTrue(Files.exists(Path.of("/proc/uptime")), "it runs on Linux");
        cluster = new ClusterFixture(folder, 3);
    }

    @AfterEach
    void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void noRunStartsTwiceAndEachDueTimeIsDoneOrReported() throws Exception {
        Files.createFile(events());
        succeed("pool", "set", POOL, "--check-in-interval", "400ms", "--lease-ttl", TTL_MILLIS + "ms");
        for (int instance = 0; instance < 3; instance++) {
            instances.add(launch(instance));
        }
        awaitFinishedRun();

        List<Fault> faults = new ArrayList<>();
        for (int i = 0; i < FAULTS; i++) {
            faults.add(Fault.values()[i % Fault.values().length]);
        }
        Collections.shuffle(faults, random);
        for (Fault fault : faults) {
            awaitEvents(random.nextInt(3)); // So faults hit before, during and after a run.
            inject(fault);
        }
        awaitFinishedRun();
        for (Process instance : instances) {
            assertThat(instance.isAlive())
                    .as("seed %d: only faults end an instance", SEED)
                    .isTrue();
            instance.destroyForcibly().waitFor();
        }

        JobLedger ledger = new JobLedger(false);
        for (String line : Files.readAllLines(events())) {
            Instant due = Instant.parse(line.substring(line.indexOf(' ') + 1));
            if (line.startsWith("started")) {
                ledger.started(due);
            } else {
                ledger.done(due);
            }
        }
        Files.readAllLines(cluster.file("instances.log")).forEach(ledger::logged);
        JsonObject job = pool().getAsJsonArray("jobs").get(0).getAsJsonObject();
        String summary = ledger.requireDoneOrReported(
                job.get("missed").getAsLong(), job.get("interrupted").getAsLong());
        System.out.println("JOBS " + FAULTS + " faults, " + summary + "; " + job);
    }

    private void inject(Fault fault) throws Exception {
        JsonObject before = awaitPrimary();
        int primary = before.get("instanceId").getAsInt();
        Process process = instances.get(primary);
        switch (fault) {
            case KILL -> {
                process.destroyForcibly().waitFor();
                instances.set(primary, launch(primary));
                await().atMost(PATIENCE)
                        .until(() -> !awaitPrimary().get("epoch").equals(before.get("epoch")));
            }
            case FREEZE -> {
                ClusterFixture.signal("STOP", process.pid());
                awaitLeaseShorterThan(random.nextInt(TTL_MILLIS * 5 / 4) - TTL_MILLIS / 4, before);
                ClusterFixture.signal("CONT", process.pid());
            }
            case SWITCHOVER -> succeed("switchover", POOL, "--yes");
            case LEADER -> failLeader();
        }
    }

    /** The start of a node needs many seconds of processor time, so most leaders are only frozen. */
    private void failLeader() throws Exception {
        String leader = await().atMost(PATIENCE)
                .until(
                        () -> cluster.run("status", "-o", "json") == 0 ? leaderIn(cluster.output()) : "",
                        id -> !id.isEmpty());
        int node = Integer.parseInt(leader);
        if (leaderFaults++ % 10 == 0) {
            cluster.nodes().kill(node);
            cluster.nodes().launchMissing();
        } else {
            cluster.nodes().process(node).signal("STOP");
            await("a leader other than n" + node).until(() -> hasLeaderOtherThan(node));
            cluster.nodes().process(node).signal("CONT");
        }
    }

    private static String leaderIn(String status) {
        return Pattern.compile("\"leaderId\": \"n(\\d)\"")
                .matcher(status)
                .results()
                .map(match -> match.group(1))
                .findFirst()
                .orElse("");
    }

    private JsonObject awaitPrimary() {
        return await().atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .until(this::primary, Optional::isPresent)
                .orElseThrow();
    }

    private Optional<JsonObject> primary() {
        return Optional.ofNullable(pool().getAsJsonObject("primary"));
    }

    private void awaitFinishedRun() throws IOException {
        int known = Files.readAllLines(events()).size();
        await().atMost(PATIENCE)
                .until(() -> Files.readAllLines(events()).stream()
                        .skip(known + 1L)
                        .anyMatch(line -> line.startsWith("done")));
    }

    /** Repeats a command until the cluster accepts it. */
    private void succeed(String... command) {
        List<String> arguments = new ArrayList<>(List.of(command));
        arguments.addAll(List.of("-o", "json"));
        await(String.join(" ", command))
                .atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .until(() -> cluster.run(arguments.toArray(String[]::new)) == 0);
    }

    private JsonObject pool() {
        succeed("pool", POOL);
        String output = cluster.output(); // Notices follow the JSON.
        return ClusterCli.parseJson(output.substring(0, output.lastIndexOf('}') + 1))
                .getAsJsonObject("pool");
    }

    /** Waits until this many runs have started or ended. */
    private void awaitEvents(int count) throws IOException {
        int known = Files.readAllLines(events()).size();
        await(count + " more events").until(() -> Files.readAllLines(events()).size() >= known + count);
    }

    /** Waits until the lease of a frozen primary has less time left. With a negative time, until it has ended. */
    private void awaitLeaseShorterThan(int millis, JsonObject frozen) {
        await("a lease of less than " + millis + " ms")
                .until(
                        this::pool,
                        pool -> !pool.has("primary")
                                || !pool.getAsJsonObject("primary").get("epoch").equals(frozen.get("epoch"))
                                || pool.get("leaseRemainingMs").getAsLong() < millis);
    }

    private boolean hasLeaderOtherThan(int node) {
        return IntStream.range(0, 3)
                .filter(other -> other != node)
                .anyMatch(other -> cluster.nodes()
                        .status(other)
                        .filter(status -> status.getRole() == NodeRole.NODE_ROLE_LEADER)
                        .isPresent());
    }

    private Path events() {
        return cluster.file("events");
    }

    private Process launch(int instance) throws IOException {
        return cluster.started(ClusterFixture.withCleanEnvironment(
                        Map.of("COORDCTL_ENDPOINTS", cluster.nodes().endpointList()),
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        SkewedRun.class.getName(),
                        SKEW_MILLIS.get(instance).toString(),
                        "run",
                        "--pool=" + POOL,
                        "--id=" + instance,
                        "--state-dir=" + cluster.state(),
                        "--schedule=*/2 * * * * *",
                        "--",
                        "bash",
                        "-c",
                        PROGRAM,
                        events().toString())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        cluster.file("instances.log").toFile())));
    }
}
