package dev.coordinator.test;

import static dev.coordinator.testing.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.client.Coordinator;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.PrimaryListener;
import dev.coordinator.client.StandbyReason;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What applications see in a test cluster. */
@Timeout(180)
final class TestClusterTest {

    private static final Duration LEASE = Duration.ofMinutes(2);

    @RegisterExtension
    final TestCluster cluster = new TestClusterExtension();

    private final List<String> calls = new ArrayList<>();

    @Test
    void firstInstanceBecomesPrimary() {
        Membership a = join("a");
        Membership b = join("b");
        assertThat(calls).isEmpty();

        cluster.advance(Duration.ofSeconds(1));

        assertThat(calls).containsExactly("a primary 1");
        assertThat(a.isPrimary()).isTrue();
        assertThat(b.isPrimary()).isFalse();
        assertThat(cluster.primary("billing")).contains("a");

        cluster.advance(Duration.ofHours(1));
        assertThat(calls).hasSize(1);
        assertThat(a.fencingToken()).hasValue(1);
    }

    @Test
    void primaryWithoutConnectionStopsBeforeTheNextOneStarts() {
        join("a");
        join("b");
        cluster.advance(Duration.ofSeconds(1));

        cluster.loseConnection("a");
        cluster.advance(LEASE.multipliedBy(2));
        assertThat(calls).containsExactly("a primary 1", "a stops LEASE_ENDED", "b primary 2");

        cluster.restoreConnection("a");
        cluster.advance(LEASE);
        assertThat(calls).hasSize(3);
    }

    @Test
    void primaryThatEndsWithItsProcessIsReplacedAtOnceAfterACrashButNotWhileFrozen() {
        cluster.client("a").join(Member.of("billing", "a").endsWithProcess(true));
        cluster.advance(Duration.ofSeconds(1));
        join("b");
        cluster.freeze("a");
        cluster.advance(Duration.ofSeconds(10));
        assertThat(calls).isEmpty();

        cluster.crash("a");
        cluster.advance(Duration.ofSeconds(1));

        assertThat(calls).containsExactly("b primary 2");
    }

    @Test
    void restartedPrimaryWithAStateDirectoryDoesNotWaitForItsOwnLease() {
        Member member = Member.of("billing", "a").stateDirectory(Path.of("/var/lib/billing"));
        cluster.client("a").join(member);
        cluster.advance(Duration.ofSeconds(1));
        assertThatThrownBy(() -> cluster.client("twin").join(member)).hasMessageContaining("is alive");

        cluster.crash("a");
        Membership restarted = cluster.client("a").join(member);
        cluster.advance(Duration.ofSeconds(1));

        assertThat(restarted.fencingToken()).hasValue(2);
    }

    @Test
    void frozenPrimaryNoticesItsEndWhenItWakesUp() {
        Membership a = join("a");
        join("b");
        cluster.advance(Duration.ofSeconds(1));

        cluster.freeze("a");
        cluster.advance(LEASE.multipliedBy(2));
        assertThat(calls).containsExactly("a primary 1", "b primary 2");
        assertThat(a.isPrimary()).isFalse();

        cluster.wake("a");
        cluster.advance(Duration.ofSeconds(1));
        assertThat(calls).containsExactly("a primary 1", "b primary 2", "a stops LEASE_ENDED");
    }

    @Test
    void operatorHandsOver() {
        join("a");
        Membership b = join("b");
        cluster.advance(Duration.ofSeconds(1));

        cluster.makePrimary("b");

        assertThat(calls).containsExactly("a primary 1", "a stops STEP_DOWN", "b primary 2");
        assertThat(b.isPrimary()).isTrue();
        cluster.makePrimary("a");
        assertThat(calls).endsWith("b stops STEP_DOWN", "a primary 3");
    }

    @Test
    void nextPrimaryWaitsForAnApplicationThatStopsSlowly() {
        cluster.client("a").join(Member.of("billing", "a"), new PrimaryListener() {
            @Override
            public void onPrimary(Epoch epoch) {
                calls.add("a primary");
            }

            @Override
            public void onStandby(StandbyReason reason) {
                cluster.advance(Duration.ofSeconds(20));
                calls.add("a has stopped");
            }
        });
        join("b");
        cluster.advance(Duration.ofSeconds(1));

        cluster.makePrimary("b");

        assertThat(calls).containsExactly("a primary", "a has stopped", "b primary 2");
    }

    @Test
    void restartedInstanceWaitsForTheLeaseOfItsPredecessor() {
        Membership before = join("a");
        cluster.advance(Duration.ofSeconds(1));

        cluster.crash("a");
        assertThat(before.isPrimary()).isFalse();
        Membership after = join("a");
        cluster.advance(Duration.ofSeconds(30));
        assertThat(after.isPrimary()).isFalse();
        assertThatThrownBy(() -> cluster.makePrimary("a")).hasMessageContaining("because it has crashed");
        cluster.advance(LEASE);

        assertThat(calls).containsExactly("a primary 1", "a primary 2");
    }

    @Test
    void releasedLeaseMovesAtOnce() {
        Membership a = join("a");
        join("b");
        cluster.advance(Duration.ofSeconds(1));

        a.release();
        cluster.advance(Duration.ofSeconds(1));
        assertThat(calls).containsExactly("a primary 1", "a stops RELEASED", "b primary 2");

        cluster.client("b").close();
        cluster.advance(Duration.ofSeconds(1));
        assertThat(calls).endsWith("b stops CLOSED", "a primary 3");

        join("b");
        cluster.makePrimary("b");
        assertThat(calls).endsWith("a stops STEP_DOWN", "b primary 4");
    }

    @Test
    void shortFailureOfTheClusterCostsNoLease() {
        join("a");
        join("b");
        cluster.advance(Duration.ofSeconds(1));

        cluster.stopNodes();
        cluster.advance(Duration.ofMinutes(1));
        cluster.startNodes();
        cluster.advance(LEASE);
        assertThat(calls).containsExactly("a primary 1");

        cluster.stopNodes();
        cluster.advance(LEASE);
        assertThat(calls).containsExactly("a primary 1", "a stops LEASE_ENDED");
        cluster.startNodes();
        cluster.advance(LEASE);
        assertThat(calls).hasSize(3);
    }

    @Test
    void tasksHaveEndedWhenTheClockHasPassedTheirEnd() throws Exception {
        BlockingQueue<String> work = new LinkedBlockingQueue<>();
        for (String name : List.of("a", "b")) {
            cluster.client(name).join(Member.of("billing", name)).whilePrimary(epoch -> {
                work.add(name + " works in " + epoch);
                try {
                    new CountDownLatch(1).await();
                } finally {
                    work.add(name + " ends");
                }
            });
        }
        cluster.advance(Duration.ofSeconds(1));
        assertThat(work.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isEqualTo("a works in 1");

        cluster.loseConnection("a");
        cluster.advance(LEASE.multipliedBy(2));

        assertThat(work.poll()).isEqualTo("a ends");
        assertThat(work.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isEqualTo("b works in 2");
    }

    @Test
    void poolHasItsOwnLease() {
        cluster.setLease("billing", Duration.ofSeconds(1), Duration.ofSeconds(5));
        join("a");
        join("b");
        cluster.advance(Duration.ofSeconds(1));

        cluster.crash("a");
        cluster.advance(Duration.ofSeconds(7));

        assertThat(calls).containsExactly("a primary 1", "b primary 2");
        assertThatThrownBy(() -> cluster.setLease("billing", Duration.ofSeconds(1), Duration.ofSeconds(2)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("lease_ttl_ms");
    }

    @Test
    void faultsNeverCauseTwoPrimaries() {
        for (int seed = 0; seed < 20; seed++) {
            Random random = new Random(seed);
            List<String> names = List.of("a", "b", "c");
            try (TestCluster faulty = new TestCluster(seed)) {
                List<Membership> members = names.stream()
                        .map(name -> faulty.client(name).join(Member.of("billing", name)))
                        .toList();
                for (int step = 0; step < 40; step++) {
                    String name = names.get(random.nextInt(names.size()));
                    switch (random.nextInt(6)) {
                        case 0 -> faulty.loseConnection(name);
                        case 1 -> faulty.restoreConnection(name);
                        case 2 -> faulty.freeze(name);
                        case 3 -> faulty.wake(name);
                        case 4 -> faulty.stopNodes();
                        default -> faulty.startNodes();
                    }
                    faulty.advance(Duration.ofSeconds(random.nextInt(90)));
                    assertThat(members.stream().filter(Membership::isPrimary))
                            .as(() -> String.join("\n", faulty.timeline()))
                            .hasSizeLessThan(2);
                }
            }
        }
    }

    @Test
    void sameSeedGivesTheSameResult() {
        assertThat(timeline(7)).hasSizeGreaterThan(10).isEqualTo(timeline(7)).isNotEqualTo(timeline(8));
    }

    private static List<String> timeline(long seed) {
        try (TestCluster cluster = new TestCluster(seed)) {
            List<Coordinator> clients = List.of(cluster.client("a"), cluster.client("b"), cluster.client("c"));
            clients.forEach(client -> client.join(Member.of("billing", "i" + clients.indexOf(client))));
            for (String name : List.of("a", "b", "c", "a")) {
                cluster.advance(Duration.ofMinutes(5));
                cluster.loseConnection(name);
                cluster.advance(Duration.ofMinutes(5));
                cluster.restoreConnection(name);
            }
            return cluster.timeline();
        }
    }

    @Test
    void errorsSayWhatToDo() {
        assertThatThrownBy(() -> cluster.makePrimary("b"))
                .hasMessage("there is no client \"b\", only []: call client(\"b\") first");
        cluster.client("b");
        assertThatThrownBy(() -> cluster.makePrimary("b")).hasMessageContaining("has joined no pool");
        join("a");
        join("b");
        cluster.advance(Duration.ofSeconds(1));
        cluster.client("c").join(Member.of("billing", "c")).unelectable("disk is full");
        assertThatThrownBy(() -> cluster.makePrimary("c")).hasMessageContaining("UNFIT");
        cluster.freeze("a");
        assertThatThrownBy(() -> cluster.makePrimary("a")).hasMessageContaining("is frozen: call wake(\"a\") first");
        assertThatThrownBy(() -> cluster.makePrimary("b")).hasMessageContaining("let its lease end first");
        cluster.stopNodes();
        assertThatThrownBy(() -> cluster.makePrimary("b")).hasMessageContaining("call startNodes() first");
        cluster.close();
        assertThatThrownBy(() -> cluster.advance(LEASE)).hasMessageContaining("must not be static");
    }

    private Membership join(String name) {
        return cluster.client(name).join(Member.of("billing", name), new PrimaryListener() {
            @Override
            public void onPrimary(Epoch epoch) {
                calls.add(name + " primary " + epoch);
            }

            @Override
            public void onStandby(StandbyReason reason) {
                calls.add(name + " stops " + reason);
            }
        });
    }
}
