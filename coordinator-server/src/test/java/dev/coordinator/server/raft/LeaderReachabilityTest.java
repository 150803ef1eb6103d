package dev.coordinator.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.testing.ManualTime;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LeaderReachabilityTest {

    private static final Duration PAUSE = Duration.ofSeconds(12);
    private static final Duration MOMENT = Duration.ofMillis(1);

    private final ManualTime time = new ManualTime();
    private final LeaderReachability reachability = new LeaderReachability(time);

    @BeforeEach
    void expectRequests() {
        reachability.expectRequestsEvery(PAUSE);
    }

    @ParameterizedTest
    @CsvSource({"0, 0, false", "2, 0, true", "2, 1, false", "3, 1, true", "4, 1, true", "4, 2, false"})
    void leaderMustBeReachedByEnoughNodesForAMajority(int otherVoters, int reaching, boolean fails) {
        time.advance(Duration.ofHours(1));
        for (int node = 0; node < reaching; node++) {
            reachability.recordRequest("10.0.0." + node + ":40000");
            reachability.recordRequest("10.0.0." + node + ":40000");
        }

        assertThat(reachability.check(true, otherVoters)).isEqualTo(fails);
    }

    /** After an outage of the network, the others need a whole pause until they ask again. */
    @Test
    void silenceBeforeTheLeadershipDoesNotCount() {
        time.advance(Duration.ofHours(1));
        assertThat(reachability.check(false, 2)).isFalse();

        time.advance(PAUSE);
        assertThat(reachability.check(true, 2)).isFalse();
        reachability.recordHandOver();
        assertThat(reachability.hasFailedAsLeader()).isFalse();
        time.advance(MOMENT);
        assertThat(reachability.check(true, 2)).isTrue();
    }

    @Test
    void handOverIsRememberedUntilAMajorityReachesTheNode() {
        reachability.recordRequest("10.0.0.1:40000");
        time.advance(PAUSE.plus(MOMENT));
        assertThat(reachability.check(true, 2)).isTrue();
        assertThat(reachability.hasFailedAsLeader())
                .as("it may only have been paused")
                .isFalse();

        reachability.recordHandOver();
        assertThat(reachability.check(false, 2)).isFalse();
        assertThat(reachability.hasFailedAsLeader()).isTrue();

        reachability.recordRequest("10.0.0.1:40000");
        assertThat(reachability.check(false, 2)).isFalse();
        assertThat(reachability.hasFailedAsLeader()).isFalse();
    }
}
