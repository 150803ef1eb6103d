package dev.coordinator.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class CandidacyBackoffTest {

    private static final Duration TIMEOUT = Duration.ofMillis(600);
    private static final long TIMEOUT_NANOS = TIMEOUT.toNanos();

    private final CandidacyBackoff backoff = new CandidacyBackoff(TIMEOUT, new SplittableRandom(1));

    @Test
    void firstTwoCandidaciesAreNotDelayed() {
        assertThat(backoff.delay(0)).isZero();
        backoff.recordCandidacy(1, 0);
        backoff.recordCandidacy(1, 1); // The request to another peer.
        assertThat(backoff.delay(TIMEOUT_NANOS)).isZero();

        backoff.recordCandidacy(2, TIMEOUT_NANOS);

        assertThat(backoff.delay(2 * TIMEOUT_NANOS)).isPositive().isLessThan(TIMEOUT);
    }

    @Test
    void laterElectionBeginsWithoutDelay() {
        backoff.recordCandidacy(1, 0);
        backoff.recordCandidacy(2, TIMEOUT_NANOS);
        long later = 10 * TIMEOUT_NANOS;

        assertThat(backoff.delay(later)).isZero();
        backoff.recordCandidacy(3, later);
        assertThat(backoff.delay(later + TIMEOUT_NANOS)).isZero();
    }

    @Test
    void distantNodesSoonStopSplittingTheVote() {
        assertThat(mostSplitVotes(true)).isLessThan(15);
        assertThat(mostSplitVotes(false)).isGreaterThan(50);
    }

    private static int mostSplitVotes(boolean backsOff) {
        return IntStream.range(0, 1_000)
                .map(seed -> splitVotes(new SplittableRandom(seed), backsOff))
                .max()
                .orElseThrow();
    }

    /** Two nodes that are 120 ms apart stand at once. The first to be that far ahead of the other one wins. */
    private static int splitVotes(SplittableRandom random, boolean backsOff) {
        long oneWay = Duration.ofMillis(120).toNanos();
        List<CandidacyBackoff> nodes =
                List.of(new CandidacyBackoff(TIMEOUT, random), new CandidacyBackoff(TIMEOUT, random));
        long[] standsAt = new long[2];
        int splits = 0;
        while (splits < 100 && Math.abs(standsAt[0] - standsAt[1]) <= oneWay) {
            splits++;
            for (int node = 0; node < 2; node++) {
                nodes.get(node).recordCandidacy(splits, standsAt[node]);
                long timedOut = standsAt[node] + TIMEOUT_NANOS + random.nextLong(TIMEOUT_NANOS / 8);
                long delay = backsOff ? nodes.get(node).delay(timedOut).toNanos() : 0;
                standsAt[node] = timedOut + delay + 2 * oneWay;
            }
        }
        return splits;
    }
}
