package dev.coordinator.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Range;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import dev.coordinator.system.faults.check.LeaseChecks;
import dev.coordinator.system.harness.ClusterFixture;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.NodeRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Faults of the processes of nodes, and of their clocks. */
final class NodeFaults {

    /** A pipe with 64 KiB is full before that, because writes don't fill all its pages. */
    private static final int FULL_PIPE_BYTES = 48 << 10;

    /** More than two clocks can differ by rounding. */
    private static final long ROUNDING_MILLIS = 10;

    /** The promised 15 s, and as much again for the round that a pause of a loaded machine can cost. */
    private static final Duration SLOW_ELECTION_BOUND = Duration.ofSeconds(30);

    private NodeFaults() {}

    static AutoCloseable killLeader(Stage stage) throws InterruptedException {
        return kill(stage, List.of(stage.leader()));
    }

    static AutoCloseable killFollower(Stage stage) throws InterruptedException {
        return kill(stage, List.of(stage.leaderFirst().get(1)));
    }

    static AutoCloseable killAll(Stage stage) throws InterruptedException {
        return kill(stage, stage.all);
    }

    static AutoCloseable kill(Stage stage, List<Integer> victims) throws InterruptedException {
        stage.impair(victims);
        victims.forEach(node -> stage.nodes.process(node).handle().destroyForcibly());
        for (int node : victims) {
            stage.nodes.kill(node);
            assertThat(stage.nodes.process(node).exitStatus())
                    .as("status of n%d", node)
                    .isIn(Stage.KILLED, Stage.FAIL_STOP);
        }
        return Fault.NOTHING;
    }

    static AutoCloseable freezeLeader(Stage stage) throws IOException, InterruptedException {
        return freeze(stage, List.of(stage.leader()));
    }

    static AutoCloseable freezeMajority(Stage stage) throws IOException, InterruptedException {
        return freeze(stage, stage.leaderFirst().subList(0, stage.all.size() / 2 + 1));
    }

    private static AutoCloseable freeze(Stage stage, List<Integer> victims) throws IOException, InterruptedException {
        stage.impair(victims);
        List<AutoCloseable> frozen = new ArrayList<>();
        for (int node : victims) {
            frozen.add(freeze(stage.nodes.process(node).handle()));
        }
        return closingAll(frozen);
    }

    /** A process that an earlier fault has ended stays as it is. */
    static AutoCloseable freeze(ProcessHandle process) throws IOException, InterruptedException {
        if (!process.isAlive()) {
            return Fault.NOTHING;
        }
        ClusterFixture.signal("STOP", process.pid());
        Path status = Path.of("/proc/" + process.pid() + "/status");
        Threads.awaiting("a stopped process")
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> !process.isAlive() || Files.readString(status).contains("T (stopped)"));
        return () -> {
            if (process.isAlive()) {
                ClusterFixture.signal("CONT", process.pid());
            }
        };
    }

    static AutoCloseable holdThreads(Stage stage, Sickness sickness) throws IOException {
        int victim = stage.leader();
        stage.impair(List.of(victim));
        ThreadHolder holder = stage.patients.get(victim).holdThreads(sickness);
        return () -> {
            Threads.waitFor("a call that is held up", () -> holder.calls() > 0);
            holder.close();
        };
    }

    /** Returns when there is a new leader. */
    static AutoCloseable electOnSlowDisks(Stage stage) throws Exception {
        int leader = stage.leader();
        List<Integer> survivors = stage.others(List.of(leader));
        stage.impair(stage.all);
        List<ThreadHolder> disks = new ArrayList<>();
        try {
            for (int node : survivors) {
                disks.add(stage.patients.get(node).delaySyncs(Duration.ofSeconds(1)));
            }
            kill(stage, List.of(leader));
            long killed = System.nanoTime();
            Threads.awaiting("a leader on slow disks")
                    .atMost(SLOW_ELECTION_BOUND)
                    .until(() -> hasLeader(stage, survivors));
            stage.note("a leader on slow disks after %d ms".formatted((System.nanoTime() - killed) / 1_000_000));
            Threads.waitFor("a sync that is held up", () -> disks.stream().anyMatch(disk -> disk.calls() > 0));
        } finally {
            disks.forEach(ThreadHolder::close);
        }
        return Fault.NOTHING;
    }

    static AutoCloseable electInARow(Stage stage) throws Exception {
        stage.impair(stage.all);
        for (int node : stage.all) {
            stage.operate("cluster", "transfer-leader", "--to", "n" + node);
            AutoCloseable frozen = freeze(stage.nodes.process(node).handle());
            try {
                Threads.waitFor("a successor of n" + node, () -> hasLeader(stage, stage.others(List.of(node))));
            } finally {
                frozen.close();
            }
            stage.operate("cluster", "transfer-leader", "--to", "n" + node);
        }
        return Fault.NOTHING;
    }

    static AutoCloseable electRestartedNode(Stage stage) throws InterruptedException {
        int victim = stage.leaderFirst().get(1);
        kill(stage, List.of(victim));
        return () -> {
            stage.nodes.startAgain(victim);
            stage.operate("cluster", "transfer-leader", "--to", "n" + victim);
        };
    }

    private static boolean hasLeader(Stage stage, List<Integer> nodes) {
        return nodes.stream()
                .flatMap(node -> stage.nodes.status(node).stream())
                .anyMatch(status -> status.getRole() == NodeRole.NODE_ROLE_LEADER);
    }

    /** Of all nodes, because only the leader logs grants. They must continue to serve. */
    static AutoCloseable blockOutput(Stage stage) {
        List<AutoCloseable> blocked =
                stage.patients.stream().map(SickNode::blockOutput).toList();
        Threads.waitFor("a full pipe", () -> {
            int leader = stage.leader();
            List<ListenableFuture<?>> grants = new ArrayList<>();
            for (int i = 0; i < SickNode.GRANTS_TO_FILL_A_PIPE / 10; i++) {
                grants.add(LeaseServiceGrpc.newFutureStub(stage.nodes.rawChannel(leader))
                        .withDeadlineAfter(10, TimeUnit.SECONDS)
                        .checkIn(CheckInRequest.newBuilder()
                                .setPool("p".repeat(230) + System.nanoTime())
                                .setInstanceId("a")
                                .build()));
            }
            Futures.successfulAsList(grants).get();
            return stage.nodes.process(leader).pipe().available() >= FULL_PIPE_BYTES;
        });
        return closingAll(blocked);
    }

    private static AutoCloseable closingAll(List<AutoCloseable> parts) {
        return () -> {
            for (AutoCloseable each : parts) {
                each.close();
            }
        };
    }

    /** Returns when each node reports a time that its clock could not have shown without the jump. */
    static AutoCloseable jumpClocks(Stage stage) {
        List<Duration> before = stage.clocks.stream().map(SkewedClock::offset).toList();
        stage.clocks.forEach(
                clock -> clock.jump(Duration.ofSeconds(eitherWay(stage, 5 + stage.random.nextInt(7_200)))));
        for (int node : stage.all) {
            Threads.waitFor("a jump of the clock of n" + node, () -> {
                long earliest = System.currentTimeMillis() - ROUNDING_MILLIS;
                long reported =
                        stage.status(node).getWallTimeMs() - before.get(node).toMillis();
                return reported < earliest || reported > System.currentTimeMillis() + ROUNDING_MILLIS;
            });
        }
        return () -> stage.clocks.forEach(clock -> clock.jump(Duration.ZERO));
    }

    /** Returns when the monotonic clock of each node, which leases depend on, has drifted. */
    static AutoCloseable driftClocks(Stage stage) {
        // A drift that has just ended may still apply for a moment.
        Threads.pause(SkewedClock.NOTICE);
        List<Range<Long>> before =
                stage.all.stream().map(node -> startTime(stage, node)).toList();
        stage.clocks.forEach(clock -> clock.drift(eitherWay(stage, LeaseChecks.MAX_DRIFT_PERCENT * 10_000)));
        for (int node : stage.all) {
            Threads.waitFor(
                    "a drift of the clock of n" + node,
                    () -> !startTime(stage, node).isConnected(before.get(node)));
        }
        return () -> stage.clocks.forEach(clock -> clock.drift(0));
    }

    /** When the node has started, in milliseconds of the true clock, if its uptime is right. */
    private static Range<Long> startTime(Stage stage, int node) {
        long asked = System.nanoTime() / 1_000_000;
        long uptime = stage.status(node).getUptimeMs();
        return Range.closed(asked - uptime - ROUNDING_MILLIS, System.nanoTime() / 1_000_000 - uptime + ROUNDING_MILLIS);
    }

    private static long eitherWay(Stage stage, long amount) {
        return stage.random.nextBoolean() ? amount : -amount;
    }
}
