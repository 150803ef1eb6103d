package dev.coordinator.system.faults;

import java.time.Duration;

/**
 * What happens to the packets of a link.
 *
 * @param jitter upper limit of a random further delay, which also reorders packets
 * @param maxBytes longer packets are lost
 * @param closedPort packets to this TCP port of the receiver are lost; 0 for none
 */
record Impairment(Duration delay, Duration jitter, int lossPercent, int maxBytes, int closedPort) {

    static final Impairment CUT = loss(100);

    static Impairment loss(int percent) {
        return new Impairment(Duration.ZERO, Duration.ZERO, percent, Integer.MAX_VALUE, 0);
    }

    static Impairment delay(Duration delay, Duration jitter) {
        return new Impairment(delay, jitter, 0, Integer.MAX_VALUE, 0);
    }

    static Impairment lossAbove(int bytes) {
        return new Impairment(Duration.ZERO, Duration.ZERO, 0, bytes, 0);
    }

    /** A firewall in front of a port. The connections that the receiver opens itself still work. */
    static Impairment firewall(int port) {
        return new Impairment(Duration.ZERO, Duration.ZERO, 0, Integer.MAX_VALUE, port);
    }
}
