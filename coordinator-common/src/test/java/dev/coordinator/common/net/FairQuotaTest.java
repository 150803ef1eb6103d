package dev.coordinator.common.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A client that uses all of its quota leaves as much for the others. */
final class FairQuotaTest {

    private final FairQuota fairQuota = new FairQuota(1_000);

    @Test
    void greedyCallerGetsHalfOfTheUnreservedPermits() {
        assertThat(takenBy("greedy")).isEqualTo(451);
        assertThat(fairQuota.fairnessRule()).isNotEmpty();

        assertThat(takenBy("greedy too")).isEqualTo(225);
        assertThat(fairQuota.tryAcquire("modest")).isTrue();
        assertThat(fairQuota.inUse()).isEqualTo(677);
    }

    @Test
    void manyGreedyCallersLeavePermitsForNewCallers() {
        for (int i = 0; i < 50; i++) {
            takenBy("greedy " + i);
        }

        assertThat(IntStream.range(0, 50).filter(each -> fairQuota.tryAcquire("modest " + each)))
                .hasSize(50);
    }

    @Test
    void releasedPermitsAreFreeAgain() {
        int taken = takenBy("greedy");
        IntStream.range(0, taken).forEach(each -> fairQuota.release("greedy"));

        assertThat(fairQuota.inUse()).isZero();
        assertThat(takenBy("greedy")).isEqualTo(taken);
    }

    @Test
    void oneCallerMayUseAllOfASmallQuota() {
        FairQuota few = new FairQuota(3);

        assertThat(IntStream.range(0, 4).filter(each -> few.tryAcquire("a")).count())
                .isEqualTo(3);
        assertThat(few.fairnessRule()).isEmpty();
        assertThat(few.tryAcquire("b")).isFalse();
    }

    private long count(String caller) {
        return IntStream.range(0, 2_000)
                .filter(each -> fairQuota.tryAcquire(caller))
                .count();
    }

    private int takenBy(String caller) {
        return Math.toIntExact(count(caller));
    }
}
