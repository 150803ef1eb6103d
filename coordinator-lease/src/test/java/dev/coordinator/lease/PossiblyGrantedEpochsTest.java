package dev.coordinator.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.coordinator.lease.Recovery.PossiblyGrantedEpochs;
import org.junit.jupiter.api.Test;

/** Epochs that a lost cluster may have granted. */
final class PossiblyGrantedEpochsTest {

    private final PossiblyGrantedEpochs lost = new PossiblyGrantedEpochs(10, 20);

    @Test
    void lastKnownEpochIsNotLost() {
        assertThat(lost.contains(10)).isFalse();
        assertThat(lost.contains(11)).isTrue();
    }

    @Test
    void nextGrantedEpochIsNotLost() {
        assertThat(lost.contains(20)).isTrue();
        assertThat(lost.contains(21)).isFalse();
    }
}
