package dev.coordinator.common.net;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** No client can occupy more memory of the node than is left for the others. */
final class MemoryQuotaTest {

    private static final int MEBIBYTE = 1 << 20;

    private final MemoryQuota held = new MemoryQuota(32 * MEBIBYTE);

    @Test
    void smallAmountIsNotCounted() {
        MemoryQuota.Share share = held.forConnection("a");

        assertThat(share.tryReserve(MemoryQuota.FREE_BYTES)).isTrue();
        assertThat(held.reservedBytes()).isZero();
    }

    @Test
    void oneCallerHoldsAtMostHalfWithAnyNumberOfConnections() {
        assertThat(takenByOneConnectionOf("greedy")).isEqualTo(16);
        for (int i = 0; i < 100; i++) {
            assertThat(takenByOneConnectionOf("greedy")).isZero();
        }

        assertThat(held.forConnection("modest").tryReserve(8 * MEBIBYTE)).isTrue();
    }

    @Test
    void releasedBytesAreAvailableToOtherConnectionsOfTheCaller() {
        MemoryQuota.Share first = held.forConnection("a");
        MemoryQuota.Share second = held.forConnection("a");
        first.tryReserve(16 * MEBIBYTE);
        assertThat(second.tryReserve(MEBIBYTE)).isFalse();

        first.release(16 * MEBIBYTE);

        assertThat(second.tryReserve(16 * MEBIBYTE)).isTrue();
    }

    @Test
    void rejectedAndReleasedBytesAreNotReserved() {
        MemoryQuota.Share share = held.forConnection("a");
        assertThat(share.tryReserve(17 * MEBIBYTE)).isFalse();
        assertThat(held.reservedBytes()).isZero();

        share.tryReserve(MEBIBYTE);
        share.tryReserve(100);
        share.release(MEBIBYTE);
        assertThat(held.reservedBytes()).isZero();
        share.release(100);
        assertThat(share.tryReserve(16 * MEBIBYTE)).isTrue();
    }

    private int takenByOneConnectionOf(String caller) {
        MemoryQuota.Share share = held.forConnection(caller);
        int taken = 0;
        while (share.tryReserve(MEBIBYTE)) {
            taken++;
        }
        return taken;
    }
}
