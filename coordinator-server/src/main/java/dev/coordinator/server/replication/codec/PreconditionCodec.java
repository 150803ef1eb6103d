package dev.coordinator.server.replication.codec;

import dev.coordinator.journal.v1.StoredPrecondition;
import dev.coordinator.lease.Precondition;
import java.util.Optional;
import java.util.OptionalLong;

/** Preconditions of commands ↔ protobuf messages. */
final class PreconditionCodec {

    private PreconditionCodec() {}

    static StoredPrecondition encode(Precondition precondition) {
        StoredPrecondition.Builder out = StoredPrecondition.newBuilder().setEpoch(precondition.epoch());
        precondition.successor().ifPresent(out::setSuccessor);
        precondition.lastAction().ifPresent(out::setLastAction);
        return out.build();
    }

    static Optional<Precondition> decode(boolean isSet, StoredPrecondition in) {
        Optional<String> successor = in.hasSuccessor() ? Optional.of(in.getSuccessor()) : Optional.empty();
        OptionalLong lastAction = in.hasLastAction() ? OptionalLong.of(in.getLastAction()) : OptionalLong.empty();
        return isSet ? Optional.of(new Precondition(in.getEpoch(), successor, lastAction)) : Optional.empty();
    }
}
