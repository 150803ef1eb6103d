package dev.coordinator.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import dev.coordinator.system.faults.check.LeaseChecks;
import dev.coordinator.system.harness.ClusterFixture;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.LeaseServiceGrpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Faults of the processes of nodes, and of their clocks. */
final class NodeFaults {

    /** A pipe with 64 KiB is full before that, because writes don't fill all its pages. */
    private static final int FULL_PIPE_BYTES = 48 << 10;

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

    static AutoCloseable jumpClocks(Stage stage) {
        changeClocks(stage, clock -> clock.jump(Duration.ofSeconds(eitherWay(stage, 5 + stage.random.nextInt(7_200)))));
        return () -> stage.clocks.forEach(clock -> clock.jump(Duration.ZERO));
    }

    static AutoCloseable driftClocks(Stage stage) {
        changeClocks(stage, clock -> clock.drift(eitherWay(stage, LeaseChecks.MAX_DRIFT_PERCENT * 10_000)));
        return () -> stage.clocks.forEach(clock -> clock.drift(0));
    }

    private static long eitherWay(Stage stage, long amount) {
        return stage.random.nextBoolean() ? amount : -amount;
    }

    /** Returns when each node reports a time that its clock could not have shown without the change. */
    private static void changeClocks(Stage stage, Consumer<SkewedClock> change) {
        List<Duration> before = stage.clocks.stream().map(SkewedClock::offset).toList();
        stage.clocks.forEach(change);
        for (int node : stage.all) {
            Threads.waitFor("a changed clock of n" + node, () -> {
                long earliest = System.currentTimeMillis() - 20;
                long reported =
                        stage.status(node).getWallTimeMs() - before.get(node).toMillis();
                return reported < earliest || reported > System.currentTimeMillis() + 20;
            });
        }
    }
}
