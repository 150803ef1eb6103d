package dev.coordinator.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.Member;
import dev.coordinator.client.Membership;
import dev.coordinator.client.PrimaryListener;
import dev.coordinator.client.StandbyReason;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A listener whose {@code onStandby} throws, with the real lease rules and the default lease of 120 s. */
final class FailedStopTest {

    @RegisterExtension
    final TestCluster cluster = new TestClusterExtension();

    private final Membership a = cluster.client("a").join(Member.of("billing", "a"), new PrimaryListener() {
        @Override
        public void onPrimary(Epoch epoch) {}

        @Override
        public void onStandby(StandbyReason reason) {
            throw new IllegalStateException("the scheduler doesn't stop");
        }
    });

    @BeforeEach
    void startPrimary() {
        cluster.advanceUntil(a::isPrimary);
    }

    @Test
    void leaseExpiresAndTheInstanceIsThenElectableAgain() {
        Membership b = cluster.client("b").join(Member.of("billing", "b"));
        a.release();

        cluster.advance(Duration.ofSeconds(100));
        assertThat(b.isPrimary()).isFalse();
        cluster.advance(Duration.ofSeconds(25));
        assertThat(b.isPrimary()).isTrue();

        b.close();
        cluster.advance(Duration.ofSeconds(5));
        assertThat(a.isPrimary()).isTrue();
    }

    @Test
    void processThatReplacesTheInstanceWaitsForItsLease() {
        Membership next = cluster.client("a after a reload").join(Member.of("billing", "a"));

        cluster.advance(Duration.ofSeconds(100));
        assertThat(a.isPrimary()).isFalse();
        assertThat(next.isPrimary()).isFalse();
        cluster.advance(Duration.ofSeconds(25));
        assertThat(next.isPrimary()).isTrue();
    }

    @Test
    void closeReleasesNothing() {
        Membership b = cluster.client("b").join(Member.of("billing", "b"));
        a.close();

        cluster.advance(Duration.ofSeconds(100));
        assertThat(b.isPrimary()).isFalse();
        cluster.advance(Duration.ofSeconds(25));
        assertThat(b.isPrimary()).isTrue();
    }
}
