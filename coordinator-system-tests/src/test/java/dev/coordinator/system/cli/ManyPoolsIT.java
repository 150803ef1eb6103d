package dev.coordinator.system.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.gson.JsonArray;
import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.system.harness.ClusterCli;
import dev.coordinator.system.harness.ClusterFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** 64 pools on 8 hosts, with three real nodes. Each host is a Java client, and each pool is on four of them. */
@Timeout(value = 8, unit = TimeUnit.MINUTES)
@Tag("stress")
class ManyPoolsIT {

    private static final int POOLS = 64;
    private static final int HOSTS = 8;

    @TempDir
    private Path folder;

    private final List<Coordinator> clients = new ArrayList<>();
    private final FleetWork work = new FleetWork();

    private ClusterFixture cluster;
    private ClusterCli cli;

    @BeforeEach
    void start() throws Exception {
        cluster = ClusterFixture.withSteadyLeader(folder);
        cli = new ClusterCli(cluster, cluster.nodes().endpointList());
        await().atMost(ClusterFixture.PATIENCE).until(() -> cli.run("pools").status() == 0);
    }

    @AfterEach
    void stop() {
        work.finishStops();
        clients.forEach(Coordinator::close);
        cluster.close();
    }

    @Test
    void primariesAreEvenedOutAndLeaveADrainedHostWithoutOverlap() throws Exception {
        appliesAFileThatTheExportRepeats();
        startsOneHostAfterAnother();
        finishesAnInterruptedRebalance();
        drainsWhileTheLeaderDies();
        undoesOnlyItsOwnCordons();

        assertThat(work.overlaps).isEmpty();
    }

    private void appliesAFileThatTheExportRepeats() throws IOException {
        String text = IntStream.range(0, POOLS)
                .mapToObj(pool -> "  " + name(pool) + ":\n    lease_ttl: 5m\n    drain_timeout: 4m\n")
                .collect(Collectors.joining("", "pools:\n", ""));
        String wrong = "  wrong:\n    lease_ttl: 1s\n    check_in_interval: 1s\n";
        Path file = Files.writeString(folder.resolve("pools.yaml"), text + wrong);
        ClusterCli.Result rejected = cli.run("apply", "-f", file.toString());
        assertThat(rejected.status()).isEqualTo(2);
        assertThat(rejected.err()).contains("pools.yaml:195:5: wrong.lease_ttl: at least 3 times check_in_interval");
        assertThat(run("export")).isEqualTo("pools: {}\n");

        run("apply", "-f", Files.writeString(file, text).toString());

        try (Coordinator client = Coordinator.connect(cluster.nodes().endpointList())) {
            Membership stating = client.join(Member.of("stated", "app").leaseTtl(Duration.ofMinutes(7)));
            await().atMost(ClusterFixture.PATIENCE).until(stating::isRegistered);
            assertThat(run("pool", "stated", "-o", "json")).contains("\"420000\"");
            assertThat(run("export")).isEqualTo(text);
        }
        assertThat(steps("apply", "-f", file.toString())).isEmpty();
    }

    private void startsOneHostAfterAnother() {
        Random random = new Random(1);
        List<List<Integer>> hostsOfPools = Stream.generate(
                        () -> random.ints(0, HOSTS).distinct().limit(4).boxed().toList())
                .limit(POOLS)
                .toList();
        for (int host = 0; host < HOSTS; host++) {
            Coordinator client = Coordinator.connect(cluster.nodes().endpointList());
            clients.add(client);
            List<Membership> joined = new ArrayList<>();
            for (int pool = 0; pool < POOLS; pool++) {
                if (hostsOfPools.get(pool).contains(host)) {
                    Member member = Member.of(name(pool), "h" + host).label("host", "h" + host);
                    joined.add(client.join(member, work.of(member)));
                }
            }
            await().atMost(ClusterFixture.PATIENCE).until(() -> joined.stream().allMatch(Membership::isRegistered));
        }
        assertThat(primaries().count("h0")).isGreaterThan(20);
    }

    private void finishesAnInterruptedRebalance() throws Exception {
        int planned = steps("rebalance", "--by", "host", "--dry-run").size();
        work.holdStops();
        Process first = cluster.start("rebalance.log", "rebalance", "--by", "host", "--parallel", "4");
        await().atMost(ClusterFixture.PATIENCE).until(() -> work.stops.size() >= 4);
        first.destroy();
        assertThat(first.waitFor()).isEqualTo(143);
        assertThat(work.stops).as("a few pools at a time").hasSize(4);
        work.finishStops();

        run("rebalance", "--by", "host");

        assertThat(primaries().entrySet()).hasSize(HOSTS).allMatch(host -> host.getCount() == 8);
        assertThat(work.stops).as("no pool moves twice").hasSize(planned);
        assertThat(steps("rebalance", "--by", "host")).isEmpty();
    }

    private void drainsWhileTheLeaderDies() throws Exception {
        int before = work.stops.size();
        work.holdStops();
        CompletableFuture<String> drain = CompletableFuture.supplyAsync(
                () -> run("drain", "--label", "host=h0"), task -> new Thread(task, "drain").start());
        await().atMost(ClusterFixture.PATIENCE).until(() -> work.stops.size() > before);

        cluster.nodes().kill(cluster.nodes().awaitLeader());
        work.finishStops();
        drain.get();

        assertThat(primaries()).doesNotContain("h0");
        run("rebalance", "--by", "host");
        assertThat(primaries().entrySet())
                .hasSize(HOSTS - 1)
                .allMatch(host -> host.getCount() == 9 || host.getCount() == 10);
    }

    private void undoesOnlyItsOwnCordons() {
        String pool = steps("drain", "--label", "host=h0", "--undo", "--dry-run")
                .get(0)
                .getAsJsonObject()
                .get("pool")
                .getAsString();
        run("cordon", pool, "h0", "--comment", "bad disk");

        run("drain", "--label", "host=h0", "--undo");
        run("rebalance", "--by", "host");

        assertThat(primaries().entrySet()).hasSize(HOSTS).allMatch(host -> host.getCount() == 8);
        assertThat(run("instances", pool, "-o", "json")).contains("bad disk");
    }

    private static String name(int pool) {
        return "shard-%02d".formatted(pool);
    }

    private String run(String... command) {
        return cli.runOk(command);
    }

    private JsonArray steps(String... command) {
        return ClusterCli.parseJson(run(Stream.concat(Stream.of("-o", "json"), Stream.of(command))
                        .toArray(String[]::new)))
                .getAsJsonArray("pools");
    }

    /** The hosts of all primaries, once each pool works. */
    private Multiset<String> primaries() {
        await().atMost(ClusterFixture.PATIENCE).until(() -> work.hosts.size() == POOLS);
        return HashMultiset.create(work.hosts.values());
    }
}
