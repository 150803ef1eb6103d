package dev.coordinator.server.simulation;

import dev.coordinator.client.SimulatedMembership;
import java.util.Optional;

/**
 * A client that has reported to hold nothing takes no lease from the response to an earlier check-in†. This holds from
 * the moment it builds the report, because the cluster may have granted the lease to another instance.
 */
final class HoldingNothingIsBinding implements Rule {

    private final String pool;
    private long heldNothingSeq;

    HoldingNothingIsBinding(String pool) {
        this.pool = pool;
    }

    /** The client builds a check-in. */
    void sent(SimulatedMembership.Request request) {
        if (request.leave()
                || (request.holdingEpoch().isPresent() && request.holdingEpoch().getAsLong() == 0)) {
            heldNothingSeq = request.seq();
        }
    }

    /** The client has processed the response to a check-in. */
    void processed(
            long seq, Optional<SimulatedMembership.HeldLease> before, Optional<SimulatedMembership.HeldLease> after) {
        if (seq < heldNothingSeq && after.isPresent() && !after.equals(before)) {
            throw broken(
                    pool,
                    "a lease is taken from the response to check-in " + seq + ", after it reported to hold nothing in "
                            + heldNothingSeq);
        }
    }
}
