package dev.coordinator.system.faults;

import java.time.Duration;

/**
 * What happens to the packets of a link.
 *
 * @param jitter upper limit of a random further delay, which also reorders packets
 * @param maxBytes longer packets are lost
 */
record Impairment(Duration delay, Duration jitter, int lossPercent, int maxBytes) {

    static final Impairment CUT = loss(100);

    static Impairment loss(int percent) {
        return new Impairment(Duration.ZERO, Duration.ZERO, percent, Integer.MAX_VALUE);
    }

    static Impairment delay(Duration delay, Duration jitter) {
        return new Impairment(delay, jitter, 0, Integer.MAX_VALUE);
    }

    static Impairment lossAbove(int bytes) {
        return new Impairment(Duration.ZERO, Duration.ZERO, 0, bytes);
    }
}
