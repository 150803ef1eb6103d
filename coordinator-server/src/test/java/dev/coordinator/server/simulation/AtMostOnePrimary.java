package dev.coordinator.server.simulation;

import java.util.List;

/** S1 in true time: no two instances of a pool hold valid leases at the same moment, each by its own clock. */
final class AtMostOnePrimary implements Rule {

    /** @param others all clients that hold a valid lease at this moment, in any pool */
    void check(LocalLeases.LocalLease one, List<LocalLeases.LocalLease> others, long nowNanos) {
        for (LocalLeases.LocalLease other : others) {
            if (other.holder().pool().equals(one.holder().pool())
                    && other.holder().isRivalOf(one.holder())) {
                throw broken(
                        one.holder().pool(),
                        one.holder() + " holds epoch " + one.epoch() + ", and " + other.holder()
                                + " holds epoch " + other.epoch() + " for another "
                                + (other.untilNanos() - nowNanos) / 1e6 + " ms");
            }
        }
    }
}
