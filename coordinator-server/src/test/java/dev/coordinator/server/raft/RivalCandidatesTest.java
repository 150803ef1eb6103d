package dev.coordinator.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.testing.ManualTime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class RivalCandidatesTest {

    private static final Duration TIMEOUT = Duration.ofMillis(600);

    private final ManualTime time = new ManualTime();
    private final RivalCandidates rivals = new RivalCandidates(TIMEOUT, time);

    @Test
    void preVotesCountAsSoonAsEveryRivalHasResponded() {
        rivals.recordRequest("n1", 7);
        rivals.recordRequest("n2", 7);

        CompletableFuture<Boolean> ofOther = rivals.recordResponse("n3", 7);
        CompletableFuture<Boolean> ofFirstRival = rivals.recordResponse("n1", 7);
        assertThat(ofOther).isNotDone();
        assertThat(ofFirstRival).isNotDone();

        assertThat(rivals.recordResponse("n2", 7)).isCompletedWithValue(true);
        assertThat(ofOther).isCompletedWithValue(true);
        assertThat(ofFirstRival).isCompletedWithValue(true);
    }

    @Test
    void preVotesDoNotCountWhileARivalWritesItsVote() {
        rivals.recordRequest("n1", 7);
        CompletableFuture<Boolean> mayCount = rivals.recordResponse("n3", 7);

        time.advance(TIMEOUT);

        assertThat(mayCount).isCompletedWithValue(false);
    }

    @Test
    void winnerOfAnEarlierTermIsNoRival() {
        rivals.recordRequest("n1", 7);

        assertThat(rivals.recordResponse("n3", 8)).isCompletedWithValue(true);
    }

    @Test
    void nodeThatAsksButNeverRespondsDelaysTheElectionOnlyOnce() {
        for (int round = 0; round < 5; round++) {
            rivals.recordRequest("n1", 7);
            assertThat(rivals.recordResponse("n3", 7)).isNotDone();
            time.advance(TIMEOUT);
        }

        rivals.recordRequest("n1", 7);

        assertThat(rivals.recordResponse("n3", 7)).isCompletedWithValue(true);
    }
}
