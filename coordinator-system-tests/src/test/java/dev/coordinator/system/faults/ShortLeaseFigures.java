package dev.coordinator.system.faults;

import static org.awaitility.Awaitility.await;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.PrimaryListener;
import dev.coordinator.client.StandbyReason;
import dev.coordinator.server.cluster.Pace;
import dev.coordinator.server.tls.TestAuthority;
import dev.coordinator.system.harness.ClusterSpec;
import dev.coordinator.system.harness.NodeCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Benchmark of a short lease of the Java client through losses of the leader. Each loss also silences one primary, as if
 * both were on a lost host. Prints how long that pool had no primary, and how many primaries of other pools stopped. It
 * asserts no time.
 *
 * <p>Run it with {@code -Plong -Drun=short-lease}
 */
@Tag("short-lease")
final class ShortLeaseFigures {

    private static final int LOSSES = Integer.getInteger("short-lease.losses", 100);
    private static final Duration TTL = Duration.ofMillis(Long.getLong("short-lease.millis", 2_000));
    private static final int HEALTHY_POOLS = 6;

    private final AtomicInteger stops = new AtomicInteger();

    @Test
    void leaderFallsSilentTogetherWithAPrimary(@TempDir Path folder) throws Exception {
        NodeCluster nodes = ClusterSpec.nodes(3)
                .withRaft("election_timeout: 300ms")
                .withRaftTls(new TestAuthority("An authority"))
                .start(folder);
        List<Coordinator> clients = new ArrayList<>();
        try {
            List<Membership> healthy = new ArrayList<>();
            for (int pool = 0; pool < HEALTHY_POOLS; pool++) {
                // A client of its own begins at a random node.
                clients.add(Coordinator.connect(nodes.endpoints()));
                healthy.add(clients.get(pool).join(member("healthy-" + pool, "a"), new StopCounter()));
            }
            awaitPrimaries(healthy);
            loseLeader(nodes, "warm-up");
            awaitPrimaries(healthy);
            stops.set(0);
            long firstTerm = term(nodes);
            List<Long> outages = new ArrayList<>();
            for (int loss = 0; loss < LOSSES; loss++) {
                outages.add(loseLeader(nodes, "lost-" + loss).toMillis());
                awaitPrimaries(healthy);
            }
            print(outages.stream().sorted().toList(), term(nodes) - firstTerm);
        } finally {
            clients.forEach(Coordinator::close);
            nodes.stop();
        }
    }

    private void print(List<Long> outages, long terms) {
        System.out.printf(
                "SHORT LEASE of %d ms, %d losses of the leader, %d terms: %d stops of %d healthy primaries%n",
                TTL.toMillis(), LOSSES, terms, stops.get(), HEALTHY_POOLS);
        System.out.printf(
                "SHORT LEASE outage of the pool whose primary was lost too: median %d ms, from %d to %d ms%n",
                outages.get(outages.size() / 2), outages.get(0), outages.get(outages.size() - 1));
    }

    /** Freezes the leader, which is the only node that the pool's primary knows. Returns the time until its successor works. */
    private static Duration loseLeader(NodeCluster nodes, String pool) throws Exception {
        Threads.pause(Pace.ALERT_TIME); // The nodes come to rest.
        int leader = nodes.awaitLeader();
        try (Coordinator onLostHost = Coordinator.connect(nodes.api(leader));
                Coordinator elsewhere = Coordinator.connect(nodes.endpoints())) {
            awaitPrimaries(List.of(onLostHost.join(member(pool, "a"))));
            Membership standby = elsewhere.join(member(pool, "b"));
            CompletableFuture<Long> worksAtNanos = new CompletableFuture<>();
            standby.whilePrimary(epoch -> {
                worksAtNanos.complete(System.nanoTime());
                new CountDownLatch(1).await(); // Until the client is closed.
            });
            await("a standby").until(standby::isRegistered);
            // At any point between two renewals or heartbeats.
            Threads.pause(Duration.ofMillis(ThreadLocalRandom.current().nextLong(500, 1_500)));
            nodes.process(leader).signal("STOP");
            long lostAtNanos = System.nanoTime();
            try {
                long outageNanos = worksAtNanos.get(Threads.PATIENCE.toSeconds(), TimeUnit.SECONDS) - lostAtNanos;
                Threads.pause(
                        Duration.ofSeconds(1)); // Until the healthy primaries' last leases of that leader have ended.
                return Duration.ofNanos(outageNanos);
            } finally {
                nodes.process(leader).signal("CONT");
            }
        }
    }

    private static Member member(String pool, String instance) {
        return Member.of(pool, instance).leaseTtl(TTL);
    }

    private static void awaitPrimaries(List<Membership> memberships) {
        await("primaries").until(() -> memberships.stream().allMatch(Membership::isPrimary));
    }

    private static long term(NodeCluster nodes) {
        return nodes.status(nodes.awaitLeader()).orElseThrow().getTerm();
    }

    /** Counts the ends of one instance's terms. */
    private final class StopCounter implements PrimaryListener {

        private volatile boolean isPrimary;

        @Override
        public void onPrimary(Epoch epoch) {
            isPrimary = true;
        }

        @Override
        public void onStandby(StandbyReason reason) {
            if (isPrimary) {
                stops.incrementAndGet();
            }
            isPrimary = false;
        }
    }
}
