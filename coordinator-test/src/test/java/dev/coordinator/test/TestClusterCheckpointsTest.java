package dev.coordinator.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.coordinator.client.CheckpointException;
import dev.coordinator.client.Epoch;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.PrimaryListener;
import dev.coordinator.client.StandbyReason;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checkpoints, stated leases and reloads in a test cluster. */
@Timeout(120)
final class TestClusterCheckpointsTest {

    private static final Duration SECOND = Duration.ofSeconds(1);

    @RegisterExtension
    final TestCluster cluster = new TestClusterExtension();

    private final List<String> seen = new CopyOnWriteArrayList<>();

    @Test
    void listenerWritesWhileItStopsForASwitchoverOrAReload() {
        cluster.setCheckpoints("billing", Map.of("last", "operator"));
        new Writer("a", "a");
        new Writer("b", "b");
        cluster.advance(SECOND);

        cluster.makePrimary("b");
        new Writer("b-reloaded", "b")
                .membership.update(Member.of("billing", "b").priority(1));
        cluster.advance(SECOND);

        assertThat(seen).containsExactly("a after operator", "b after a", "b-reloaded after b");
    }

    @Test
    void taskWritesWhileItRunsAndWhileItStops() {
        Membership a = cluster.client("a").join(Member.of("billing", "a"));
        cluster.client("b").join(Member.of("billing", "b"));
        a.whilePrimary(epoch -> {
            try {
                a.writeCheckpoints(epoch, Map.of("state", "running"));
                seen.add("written");
                new CountDownLatch(1).await();
            } finally {
                a.writeCheckpoints(epoch, Map.of("state", "stopping"));
                a.writeCheckpoints(epoch, Map.of("state", "stopped"));
            }
        });
        cluster.advanceUntil(() -> seen.contains("written"));
        assertThat(cluster.checkpoints("billing")).isEqualTo(Map.of("state", "running"));

        cluster.makePrimary("b");

        assertThat(cluster.checkpoints("billing")).isEqualTo(Map.of("state", "stopped"));
    }

    @Test
    void writeWithoutAConnectionEndsWithTheStatedLease() {
        Membership a = cluster.client("a").join(Member.of("billing", "a").leaseTtl(Duration.ofSeconds(20)));
        cluster.advance(SECOND);
        assertThat(a.lease().orElseThrow().remaining()).isLessThan(Duration.ofSeconds(20));
        Epoch epoch = a.lease().orElseThrow().epoch();
        cluster.loseConnection("a");

        assertThatThrownBy(() -> a.writeCheckpoints(epoch, Map.of("offset", "1")))
                .isInstanceOfSatisfying(
                        CheckpointException.class,
                        failure -> assertThat(failure.reason()).isEqualTo(CheckpointException.Reason.OUTCOME_UNKNOWN));
        assertThat(a.isPrimary()).isFalse();
    }

    @Test
    void instanceLearnsThatTheSettingsOfAnOperatorWin() {
        cluster.setLease("billing", Duration.ofSeconds(10), Duration.ofSeconds(60));
        Membership a = cluster.client("a").join(Member.of("billing", "a").leaseTtl(Duration.ofSeconds(20)));

        cluster.advance(SECOND);

        assertThat(a.leaseTtlNotice()).isPresent();
        assertThat(a.lease().orElseThrow().remaining()).isGreaterThan(Duration.ofSeconds(20));
    }

    /** Writes the name of its process when it stops. */
    private final class Writer implements PrimaryListener {

        private final String process;
        private final Membership membership;
        private Epoch held = new Epoch(1);

        Writer(String process, String instance) {
            this.process = process;
            membership = cluster.client(process).join(Member.of("billing", instance), this);
        }

        @Override
        public void onPrimary(Epoch epoch) {
            held = epoch;
            seen.add(process + " after "
                    + membership.checkpoints(epoch).get("last").orElse("none"));
        }

        @Override
        public void onStandby(StandbyReason reason) {
            membership.writeCheckpoints(held, Map.of("last", process));
        }
    }
}
