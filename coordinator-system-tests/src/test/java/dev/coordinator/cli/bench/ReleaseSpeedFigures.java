package dev.coordinator.cli.bench;

import dev.coordinator.cli.bench.AwaitedWrites.Latencies;
import dev.coordinator.cli.bench.CheckInClient.SessionCheckInClient;
import dev.coordinator.system.harness.InstalledRelease;
import dev.coordinator.system.harness.NodeCluster;
import io.grpc.ChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Benchmark of what a smaller footprint could cost: CPU time under the load of a site, peak throughput, the time of a
 * handover, and many connections at once. This release and an earlier one take turns, both installed, with mutual TLS and default settings. Asserts no time.
 *
 * <p>{@code docs/reference/figures.md} says how it is run: {@code -Plong -Drun=footprint}
 */
@Tag("footprint")
final class ReleaseSpeedFigures {

    private static final int RUNS = Integer.getInteger("footprint.runs", 3);

    private static final int STORMS = Integer.getInteger("footprint.storms", 7);
    private static final List<Integer> SITE_SIZES = List.of(300, 7_500);

    private static final int HANDOVERS = 300;
    private static final int WARM_UP_HANDOVERS = 100;

    @TempDir
    private static Path folder;

    private static final ComparisonTable TABLE = new ComparisonTable("SPEED", "earlier release");
    private static ComparedReleases releases;

    private final List<NodeCluster> started = new ArrayList<>();

    @BeforeAll
    static void install() throws Exception {
        releases = ComparedReleases.install(folder);
    }

    @AfterEach
    void stop() {
        started.forEach(NodeCluster::stop);
    }

    @AfterAll
    static void print() {
        TABLE.printMedians();
    }

    private NodeCluster start(InstalledRelease release) throws Exception {
        NodeCluster nodes = ComparedClusters.startOwn(release.root(), folder);
        started.add(nodes);
        return nodes;
    }

    /** Both clusters run at the same time, so that a change in the machine's speed affects both. */
    @Test
    void steadyLoad() throws Exception {
        try (GrowingSite earlier = GrowingSite.of(start(releases.earlier()));
                GrowingSite present = GrowingSite.of(start(releases.present()))) {
            for (int instances : SITE_SIZES) {
                GrowingSite.growAndWarmUp(instances, earlier, present);
                for (int run = 0; run < RUNS; run++) {
                    GrowingSite.compareFootprints(TABLE, instances, earlier, present);
                }
                earlier.assertServed();
                present.assertServed();
            }
        }
    }

    @Test
    void peakRenewals() throws Exception {
        NodeCluster earlier = start(releases.earlier());
        NodeCluster present = start(releases.present());
        PeakLoad load = new PeakLoad("SPEED");
        for (int run = 0; run < RUNS; run++) {
            double[] perSecond =
                    load.measureInTurns(1_024, List.of(sessionsToLeader(earlier), sessionsToLeader(present)));
            TABLE.add("renewals per second", perSecond[0], perSecond[1]);
        }
    }

    private static LoadGenerator.ClientFactory sessionsToLeader(NodeCluster nodes) throws SSLException {
        String leader = nodes.api(nodes.awaitLeader());
        ChannelCredentials credentials = ComparedClusters.credentials(nodes.tls());
        return (worker, loop, listener) -> new SessionCheckInClient(
                NettyChannelBuilder.forTarget(leader, credentials)
                        .eventLoopGroup(loop)
                        .channelType(NioSocketChannel.class)
                        .directExecutor()
                        .build(),
                loop,
                listener);
    }

    @Test
    void grantsAndHandovers() throws Exception {
        try (AwaitedWrites earlier = writes(start(releases.earlier()));
                AwaitedWrites present = writes(start(releases.present()))) {
            int round = 0;
            for (; round < WARM_UP_HANDOVERS; round++) {
                earlier.usePool(round, new Latencies());
                present.usePool(round, new Latencies());
            }
            for (int run = 0; run < RUNS; run++) {
                Latencies ofEarlier = new Latencies();
                Latencies ofPresent = new Latencies();
                for (int end = round + HANDOVERS; round < end; round++) {
                    earlier.usePool(round, ofEarlier);
                    present.usePool(round, ofPresent);
                }
                for (int percentile : List.of(50, 99)) {
                    TABLE.add(
                            "p" + percentile + " of a grant in ms",
                            ofEarlier.grants().percentile(percentile) / 1e6,
                            ofPresent.grants().percentile(percentile) / 1e6);
                    TABLE.add(
                            "p" + percentile + " of a handover in ms",
                            ofEarlier.handovers().percentile(percentile) / 1e6,
                            ofPresent.handovers().percentile(percentile) / 1e6);
                }
            }
        }
    }

    private static AwaitedWrites writes(NodeCluster nodes) throws SSLException {
        return new AwaitedWrites(nodes, ComparedClusters.credentials(nodes.tls()));
    }

    /** Each line of output has the number of failed attempts. The releases take turns in going first. */
    @Test
    void thousandsConnectWithinHalfAMinute() throws Exception {
        ConnectionStormFigures.warmUpThisProcess(folder);
        for (int run = 0; run < STORMS; run++) {
            double earlier;
            double present;
            if (run % 2 == 0) {
                present = p99MillisOfStorm("SPEED present", releases.present());
                earlier = p99MillisOfStorm("SPEED earlier", releases.earlier());
            } else {
                earlier = p99MillisOfStorm("SPEED earlier", releases.earlier());
                present = p99MillisOfStorm("SPEED present", releases.present());
            }
            TABLE.add("p99 of the first check-ins in ms", earlier, present);
        }
    }

    private double p99MillisOfStorm(String label, InstalledRelease release) throws Exception {
        LatencyRecorder firstCheckIns = ConnectionStormFigures.connectWithinHalfAMinute(label, () -> start(release));
        return firstCheckIns.percentile(99) / 1e6;
    }
}
