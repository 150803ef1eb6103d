package dev.coordinator.server.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.server.node.runtime.JvmHeap.HeapSample;
import dev.coordinator.testing.ManualTime;
import org.junit.jupiter.api.Test;

/** When the figure for the heap is worth a collection. The heap of these tests has 100 bytes. */
final class JvmHeapTest {
    private final ManualTime time = new ManualTime();
    private HeapSample sample = new HeapSample(0, 0, 100);
    private long liveBytes;
    private int collections;
    private final JvmHeap heap = new JvmHeap(() -> sample, this::collect, time);

    @Test
    void aHeapThatHasFilledSinceItsLastCollectionIsReportedAsFull() {
        sample = new HeapSample(50, 93, 100);
        liveBytes = 92;

        assertThat(heap.read().retainedBytes()).isEqualTo(92);
    }

    @Test
    void aFindingEndsWhenItsCauseHasGoneButCostsNoMoreThanOneCollectionInTenMinutes() {
        sample = new HeapSample(85, 85, 100);
        liveBytes = 85;
        assertThat(heap.read().retainedBytes()).isEqualTo(85);

        liveBytes = 40;
        time.advance(JvmHeap.MIN_COLLECTION_INTERVAL.minusSeconds(1));
        assertThat(heap.read().retainedBytes()).isEqualTo(85);

        time.advance(JvmHeap.MIN_COLLECTION_INTERVAL);
        assertThat(heap.read().retainedBytes()).isEqualTo(40);
        assertThat(collections).isEqualTo(2);
    }

    @Test
    void aHeapWithRoomAndACollectorThatKeepsItsFigureCurrentAreLeftAlone() {
        sample = new HeapSample(79, 89, 100);
        heap.read();
        sample = new HeapSample(95, 0, 100);
        heap.read();

        assertThat(collections).isZero();
    }

    private void collect() {
        collections++;
        sample = new HeapSample(liveBytes, liveBytes, 100);
    }
}
