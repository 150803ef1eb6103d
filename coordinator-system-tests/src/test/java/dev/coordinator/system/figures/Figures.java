package dev.coordinator.system.figures;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.GrantListener;
import dev.coordinator.system.harness.MemberProcess;
import dev.coordinator.system.harness.MovingPool;
import dev.coordinator.system.harness.NodeCluster;
import dev.coordinator.v1.CheckInRequest;
import dev.coordinator.v1.Consistency;
import dev.coordinator.v1.GetPoolRequest;
import dev.coordinator.v1.LeaseServiceGrpc;
import dev.coordinator.v1.ListPoolsRequest;
import dev.coordinator.v1.Pool;
import dev.coordinator.v1.PoolServiceGrpc;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Benchmark of latencies that users notice, on three real server processes; prints them and asserts none. Run {@code
 * mvn -B verify -Plong -Drun=figures}.
 */
@Tag("figures")
final class Figures {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int POOLS = 100;
    private static final int MOVING_POOLS = 30;

    @TempDir
    Path folder;

    private NodeCluster nodes;

    @BeforeEach
    void start() throws Exception {
        nodes = ClusterSpec.nodes(3).withJavaOptions("-Xmx256m").start(folder);
    }

    @AfterEach
    void stop() throws Exception {
        nodes.stop();
    }

    /**
     * From the published deadline of a dead primary until its successor is notified. All leases end within one second.
     * Their TTL must outlast the start of five JVMs, which uses all CPUs of a small machine.
     */
    @Test
    void successorAfterTheDeadline() throws Exception {
        Map<String, Long> primaryAt = new ConcurrentHashMap<>();
        for (int pool = 0; pool < POOLS; pool++) {
            nodes.settings("pool-" + pool, 1_000, 10_000);
        }
        try (Coordinator standbys = Coordinator.connect(nodes.endpoints())) {
            MemberProcess primaries = MemberProcess.start(folder.resolve("members.log"), POOLS, nodes.endpoints());
            try {
                await().atMost(PATIENCE).until(() -> held() == POOLS);
                for (int pool = 0; pool < POOLS; pool++) {
                    String name = "pool-" + pool;
                    for (String id : List.of("b", "c")) {
                        standbys.join(
                                Member.of(name, id),
                                new GrantListener(epoch -> primaryAt.put(name, System.nanoTime())));
                    }
                }
                await().pollDelay(Duration.ofSeconds(5)).atMost(PATIENCE).until(() -> held() == POOLS);
            } finally {
                primaries.kill();
            }
            Map<String, Long> deadlines = deadlines();
            await().atMost(PATIENCE).until(() -> primaryAt.size() == POOLS);
            long[] late = deadlines.entrySet().stream()
                    .mapToLong(each -> primaryAt.getOrDefault(each.getKey(), 0L) - each.getValue())
                    .toArray();
            print("dead primary: successor primary after the published deadline", late);
            long[] vacant = pools().stream()
                    .mapToLong(pool ->
                            TimeUnit.MILLISECONDS.toNanos(pool.getLastChange().getVacantForMs()))
                    .toArray();
            print("dead primary: cluster time without a primary", vacant);
        }
    }

    /** As above, but the deadlines are 100 ms apart, because a killed primary's lease ends by timeout only. */
    @Test
    void successorsOneAfterTheOther() throws Exception {
        Map<String, Long> primaryAt = new ConcurrentHashMap<>();
        Map<String, Long> deadlines = new HashMap<>();
        for (int pool = 0; pool < POOLS; pool++) {
            nodes.settings("pool-" + pool, 1_000, 3_000);
        }
        try (Coordinator standbys = Coordinator.connect(nodes.endpoints())) {
            for (int pool = 0; pool < POOLS; pool++) {
                String name = "pool-" + pool;
                assertThat(checksIn(0, name)).isTrue();
                for (String id : List.of("b", "c")) {
                    standbys.join(
                            Member.of(name, id), new GrantListener(epoch -> primaryAt.put(name, System.nanoTime())));
                }
            }
            for (int silent = -20; silent < POOLS; silent++) {
                long next = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(100);
                for (int pool = Math.floorMod(silent, 10); pool < POOLS; pool += 10) {
                    assertThat(pool <= silent || checksIn(0, "pool-" + pool)).isTrue();
                }
                if (silent >= 0) {
                    deadlines.put("pool-" + silent, deadline("pool-" + silent));
                }
                await().pollInterval(Duration.ofMillis(5)).until(() -> System.nanoTime() - next > 0);
            }
            await().atMost(PATIENCE).until(() -> primaryAt.size() == POOLS);
        }
        long[] late = deadlines.entrySet().stream()
                .mapToLong(each -> primaryAt.getOrDefault(each.getKey(), 0L) - each.getValue())
                .toArray();
        print("silent primaries, one after the other: successor primary after the published deadline", late);
    }

    private long deadline(String pool) {
        long asked = System.nanoTime();
        return deadlineOf(pool(0, pool), asked);
    }

    private static long deadlineOf(Pool seen, long asked) {
        assertThat(seen.getPrimary().getInstanceId()).isEqualTo("a");
        return asked + TimeUnit.MILLISECONDS.toNanos(seen.getLeaseRemainingMs());
    }

    private Map<String, Long> deadlines() {
        Map<String, Long> deadlines = new ConcurrentHashMap<>();
        long asked = System.nanoTime();
        for (Pool seen : pools()) {
            deadlines.put(seen.getName(), deadlineOf(seen, asked));
        }
        return deadlines;
    }

    /** From the release by a resigning application until the next primary is notified. */
    @Test
    void successorAfterAResignation() throws Exception {
        measureMoves("release", Membership::release, membership -> {});
        measureMoves("unelectable", member -> member.unelectable("figures"), Membership::electable);
    }

    /**
     * Each pool rests for more than its interval between two moves: an instance that stepped down ranks last for so
     * long, and if both did, the same one could be next.
     */
    private void measureMoves(String what, Consumer<Membership> move, Consumer<Membership> afterwards)
            throws Exception {
        try (Coordinator left = Coordinator.connect(nodes.endpoints()[0]);
                Coordinator right = Coordinator.connect(nodes.endpoints()[1])) {
            List<MovingPool> pools = new ArrayList<>();
            for (int i = 0; i < MOVING_POOLS; i++) {
                String name = what + "-" + i;
                nodes.settings(name, 1_000, 30_000);
                pools.add(new MovingPool(name, left, right));
            }
            long[] times = new long[100];
            for (int i = -2 * MOVING_POOLS; i < times.length; i++) {
                MovingPool moving = pools.get(Math.floorMod(i, MOVING_POOLS));
                await().pollInterval(Duration.ofMillis(20))
                        .atMost(PATIENCE)
                        .until(() ->
                                moving.isSettled() && pool(0, moving.name()).getSuccessors() == 1);
                long time = moving.move(move, afterwards);
                if (i >= 0) {
                    times[i] = time;
                }
            }
            print(what + ": the other is primary after", times);
        }
    }

    private boolean checksIn(int node, String pool) {
        try {
            LeaseServiceGrpc.newBlockingStub(nodes.rawChannel(node))
                    .withDeadlineAfter(2, TimeUnit.SECONDS)
                    .checkIn(CheckInRequest.newBuilder()
                            .setPool(pool)
                            .setInstanceId("a")
                            .build());
            return true;
        } catch (StatusRuntimeException notYet) {
            return false;
        }
    }

    private long held() {
        return pools().stream().filter(Pool::hasPrimary).count();
    }

    private List<Pool> pools() {
        return PoolServiceGrpc.newBlockingStub(nodes.rawChannel(0))
                .withDeadlineAfter(10, TimeUnit.SECONDS)
                .listPools(ListPoolsRequest.newBuilder()
                        .setPrefix("pool-")
                        .setPageSize(1000)
                        .build())
                .getPoolsList();
    }

    private Pool pool(int node, String name) {
        return PoolServiceGrpc.newBlockingStub(nodes.rawChannel(node))
                .withDeadlineAfter(10, TimeUnit.SECONDS)
                .getPool(GetPoolRequest.newBuilder()
                        .setPool(name)
                        .setConsistency(Consistency.CONSISTENCY_LINEARIZABLE)
                        .build())
                .getPool();
    }

    private static void print(String what, long[] nanos) {
        long[] sorted = nanos.clone();
        Arrays.sort(sorted);
        System.out.printf(
                "FIGURE %s: p50 %.1f ms, p99 %.1f ms, max %.1f ms of %d%n",
                what,
                sorted[sorted.length / 2] / 1e6,
                sorted[(sorted.length * 99 + 99) / 100 - 1] / 1e6,
                sorted[sorted.length - 1] / 1e6,
                sorted.length);
    }
}
