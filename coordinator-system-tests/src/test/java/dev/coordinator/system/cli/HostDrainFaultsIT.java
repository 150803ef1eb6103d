package dev.coordinator.system.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.StandbyReason;
import dev.coordinator.system.harness.ClusterCli;
import dev.coordinator.system.harness.ClusterFixture;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.InstalledRelease;
import dev.coordinator.system.harness.ServerProcess;
import dev.coordinator.testing.InstalledTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A drain of host a, which has all primaries, while real nodes die or are upgraded. Each host is a Java client. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("stress")
class HostDrainFaultsIT {

    private static final int POOLS = 100;
    private static final int PARALLEL = 20;

    @TempDir
    private Path folder;

    private final List<Coordinator> clients = new ArrayList<>();
    private final FleetWork work = new FleetWork();

    private ClusterFixture cluster;

    @AfterEach
    void stop() {
        work.finishStops();
        clients.forEach(Coordinator::close);
        if (cluster != null) {
            cluster.close();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aKillOfTheNodeThatCarriesItOutLosesNoLeaseAndARepetitionFinishesIt(boolean isLeader) throws Exception {
        start(ClusterSpec.nodes(3).withSteadyLeader());
        int leader = cluster.nodes().awaitLeader();
        int carrier = isLeader ? leader : (leader + 1) % 3;
        Process first = startDrain(cluster.nodes().api(carrier));

        cluster.nodes().kill(carrier);
        work.finishStops();

        assertThat(first.waitFor()).isEqualTo(4);
        assertThat(Files.readString(cluster.file("drain.log"))).contains("Run the same command again to finish");
        await("the running handovers").until(() -> Collections.frequency(work.hosts.values(), "b") == PARALLEL);
        assertThat(work.stops).hasSize(PARALLEL);

        cli().runOk("drain", "--label=host=a");

        assertEachPoolHasMovedOnce();
    }

    @ParameterizedTest
    @ValueSource(strings = {"KILL", "STOP"})
    void theCommandContinuesAtAnotherNode(String signal) throws Exception {
        start(ClusterSpec.nodes(3).withSteadyLeader());
        int leader = cluster.nodes().awaitLeader();
        int carrier = (leader + 1) % 3;
        Process drain =
                startDrain(cluster.nodes().api(carrier) + "," + cluster.nodes().api(leader));

        cluster.nodes().process(carrier).signal(signal);
        work.finishStops();

        int status = drain.waitFor();
        cluster.nodes().kill(carrier);
        assertThat(status).as(Files.readString(cluster.file("drain.log"))).isZero();
        assertEachPoolHasMovedOnce();
    }

    @Test
    void duringAnUpgradeBothReleasesOfCoordctlDrain() throws Exception {
        String checkout = System.getProperty("upgrade.from", "");
        InstalledTools.require(!checkout.isEmpty(), "an earlier release (-Dupgrade.from, .ci/build-release)");
        start(ClusterSpec.nodes(3).withSteadyLeader().ofRelease(Path.of(checkout)));
        assertThat(cli().run("drain", "--label=host=a").err()).contains("older release", "Nothing was changed");
        assertThat(work.stops).isEmpty();

        int upgraded = cluster.nodes().awaitLeader() == 2 ? 1 : 2;
        cluster.nodes().kill(upgraded);
        cluster.nodes().node(upgraded).startWith(ServerProcess.THIS_RELEASE);
        cluster.nodes().awaitCaughtUp();
        cli().runOk("drain", "--label=host=a");
        assertEachPoolHasMovedOnce();

        String earlier = InstalledRelease.scriptsOf(Path.of(checkout))
                .resolve("coordctl")
                .toString();
        for (String command : List.of("drain --label=host=a --undo", "drain --label=host=b")) {
            cli().runBash("'" + earlier + "' --endpoints " + cluster.nodes().api(upgraded) + " " + command
                    + " --parallel 16");
        }
        awaitAllOn("a");
        assertThat(work.stops).hasSize(2 * POOLS).containsOnly(StandbyReason.STEP_DOWN);
    }

    private ClusterCli cli() {
        return new ClusterCli(cluster, cluster.nodes().endpointList());
    }

    private void start(ClusterSpec nodes) throws IOException, InterruptedException {
        cluster = new ClusterFixture(folder, nodes);
        for (String host : List.of("a", "b")) {
            Coordinator client = Coordinator.connect(cluster.nodes().endpointList());
            clients.add(client);
            List<Membership> joined = IntStream.range(0, POOLS)
                    .mapToObj(pool -> Member.of("shard-" + pool, host).label("host", host))
                    .map(member -> client.join(member, work.of(member)))
                    .toList();
            await("the instances").until(() -> joined.stream().allMatch(Membership::isRegistered));
            awaitAllOn("a");
        }
    }

    /** Returns when the first primaries are stopping. */
    private Process startDrain(String endpoints) throws IOException {
        work.holdStops();
        Process drain = cluster.start(
                "drain.log",
                "drain",
                "--label=host=a",
                "--parallel=" + PARALLEL,
                "--endpoints=" + endpoints,
                "--timeout=10s");
        await("the first handovers").until(() -> work.stops.size() == PARALLEL || !drain.isAlive());
        assertThat(work.stops).as(Files.readString(cluster.file("drain.log"))).hasSize(PARALLEL);
        return drain;
    }

    private void awaitAllOn(String host) {
        await("all work on " + host).until(() -> Collections.frequency(work.hosts.values(), host) == POOLS);
    }

    private void assertEachPoolHasMovedOnce() {
        awaitAllOn("b");
        assertThat(work.overlaps).isEmpty();
        assertThat(work.stops).hasSize(POOLS).containsOnly(StandbyReason.STEP_DOWN);
        assertThat(cli().runJson("drain", "--label=host=a", "--undo", "--dry-run")
                        .getAsJsonArray("pools"))
                .as("the cordons")
                .hasSize(POOLS);
    }
}
