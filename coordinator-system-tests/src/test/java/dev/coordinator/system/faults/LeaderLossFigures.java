package dev.coordinator.system.faults;

import static org.awaitility.Awaitility.await;

import dev.coordinator.server.cluster.Pace;
import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.system.harness.ServerProcess;
import dev.coordinator.time.Time;
import dev.coordinator.v1.NodeRole;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Benchmark of how long check-ins fail when the leader of a resting cluster is lost, beside an earlier release. The two
 * clusters take turns. Prints the figures and asserts no time.
 *
 * <p>Run it with {@code -Plong -Drun=leader-loss}
 */
@Tag("leader-loss")
final class LeaderLossFigures {

    private static final int TIMES = Integer.getInteger("leader-loss.times", 9);
    private static final String LOSSES = System.getProperty("leader-loss.kinds", "KILLED,FROZEN,DISK_HANGS");
    private static final long PROBE_MILLIS = 10;

    @TempDir
    Path folder;

    private enum Loss {
        KILLED,
        FROZEN,
        DISK_HANGS
    }

    @Test
    void leaderIsKilledOrFrozenOrItsDiskHangs() throws Exception {
        try (Cluster earlier = new Cluster(Stage.earlierRelease(), folder, LOSSES.contains(Loss.DISK_HANGS.name()));
                Cluster present =
                        new Cluster(ServerProcess.THIS_RELEASE, folder, LOSSES.contains(Loss.DISK_HANGS.name()))) {
            for (Loss loss : Stream.of(LOSSES.split(",")).map(Loss::valueOf).toList()) {
                List<Long> before = new ArrayList<>();
                List<Long> now = new ArrayList<>();
                for (int time = 0; time < TIMES; time++) {
                    earlier.restartMissing();
                    present.restartMissing();
                    Time.system().sleep(Pace.ALERT_TIME.plusSeconds(1)); // The nodes come to rest.
                    // The cluster that comes second shares the machine with the aftermath of the first one's election.
                    if (time % 2 == 0) {
                        before.add(earlier.longestGapAfter(loss).toMillis());
                        now.add(present.longestGapAfter(loss).toMillis());
                    } else {
                        now.add(present.longestGapAfter(loss).toMillis());
                        before.add(earlier.longestGapAfter(loss).toMillis());
                    }
                }
                System.out.printf(
                        "LEADER %-10s earlier release: %s; this one: %s%n", loss, summary(before), summary(now));
            }
        }
    }

    private static String summary(List<Long> millis) {
        List<Long> sorted = millis.stream().sorted().toList();
        return "median %d ms of %s".formatted(sorted.get(sorted.size() / 2), sorted);
    }

    /** Three nodes of one release, with TLS between them. */
    private static final class Cluster implements AutoCloseable {

        private final List<SickNode> patients =
                Stream.generate(() -> new SickNode("127.0.0.1")).limit(3).toList();
        private final HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        private final NodeCluster nodes;

        Cluster(Path release, Path parent, boolean hasDebugger) throws IOException, InterruptedException {
            nodes = ClusterSpec.nodes(3)
                    .ofRelease(release)
                    .withRaftTls(new TestAuthority("An authority"))
                    .startedBy((node, configuration, output) -> patients.get(node)
                            .start(
                                    List.of(),
                                    release,
                                    configuration,
                                    output,
                                    hasDebugger ? patients.get(node).debuggerOption() : ""))
                    .start(Files.createTempDirectory(parent, "nodes"));
        }

        /** Also lets each node serve some check-ins, so that its classes are loaded. */
        void restartMissing() throws IOException {
            nodes.startMissing();
            for (int node = 0; node < 3; node++) {
                CheckInProbe probe = new CheckInProbe(client, nodes.http(node));
                await("check-ins at a node")
                        .pollInterval(Duration.ofMillis(PROBE_MILLIS))
                        .until(() -> probe.checkIn("warm-up") && probe.answered() >= 20);
            }
        }

        /** Returns the longest time without a successful check-in at either follower. The leader ends. */
        Duration longestGapAfter(Loss loss) throws Exception {
            int leader = nodes.awaitLeader();
            List<Integer> followers = List.of((leader + 1) % 3, (leader + 2) % 3);
            AutoCloseable cure = inflict(loss, leader);
            ScheduledExecutorService threads = Executors.newScheduledThreadPool(followers.size());
            try {
                List<CheckInProbe> probes = new ArrayList<>();
                for (int node : followers) {
                    CheckInProbe probe = new CheckInProbe(client, nodes.http(node));
                    probes.add(probe);
                    var _ = threads.scheduleWithFixedDelay(
                            () -> probe.checkIn("probe-" + node), 0, PROBE_MILLIS, TimeUnit.MILLISECONDS);
                }
                await("a new leader")
                        .pollInterval(Duration.ofMillis(250))
                        .until(() -> followers.stream().anyMatch(this::leads));
                for (CheckInProbe probe : probes) {
                    long answered = probe.answered();
                    await("check-ins at a follower").until(() -> probe.answered() > answered + 1);
                }
                return probes.stream()
                        .map(CheckInProbe::longestGap)
                        .max(Comparator.naturalOrder())
                        .orElseThrow();
            } finally {
                threads.shutdownNow();
                cure.close();
                nodes.kill(leader);
            }
        }

        private AutoCloseable inflict(Loss loss, int leader) throws IOException, InterruptedException {
            if (loss == Loss.DISK_HANGS) {
                return patients.get(leader).holdThreads(Sickness.HUNG_DISK);
            }
            nodes.process(leader).signal(loss == Loss.KILLED ? "KILL" : "STOP");
            return () -> {};
        }

        private boolean leads(int node) {
            return nodes.status(node)
                    .filter(status -> status.getRole() == NodeRole.NODE_ROLE_LEADER)
                    .isPresent();
        }

        @Override
        public void close() {
            nodes.stop();
        }
    }
}
