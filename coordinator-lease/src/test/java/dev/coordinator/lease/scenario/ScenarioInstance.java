package dev.coordinator.lease.scenario;

import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.IncarnationId;
import dev.coordinator.lease.InstanceAttributes;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.RenewalHandle;

/** One process of an instance: its attributes stay until they are changed, and it remembers its last response. */
final class ScenarioInstance {

    final PoolName pool;
    final InstanceId id;
    final IncarnationId incarnation;
    InstanceAttributes instanceAttributes = InstanceAttributes.DEFAULT;
    private RenewalHandle renewalHandle = RenewalHandle.NONE;
    private long nonce;
    private long seq;

    ScenarioInstance(PoolName pool, InstanceId id, IncarnationId incarnation) {
        this.pool = pool;
        this.id = id;
        this.incarnation = incarnation;
    }

    /** One more than the highest so far; none for a bare client. */
    long nextSeq() {
        return incarnation.isBare() ? 0 : ++seq;
    }

    /** A number given by the scenario; later attempts continue from the highest. */
    long seq(long named) {
        seq = Math.max(seq, named);
        return named;
    }

    RenewalHandle handle() {
        return renewalHandle;
    }

    long nonce() {
        return nonce;
    }

    void receive(CommandResult.CheckInResult checkInResult) {
        nonce = checkInResult.nonce();
        if (!checkInResult.renewalHandle().isNone()) {
            renewalHandle = checkInResult.renewalHandle();
        }
    }

    @Override
    public String toString() {
        return ScenarioOutput.name(id, incarnation);
    }
}
