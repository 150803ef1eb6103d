package dev.coordinator.lease;

import dev.coordinator.lease.CommandResult.Rejected;
import dev.coordinator.lease.CommandResult.RejectionReason;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * State of a pool that an operator has seen, and that the command requires. So a command that was confirmed late can't
 * hit another primary, nor undo what a colleague has done.
 *
 * @param epoch of the primary; 0: there is none
 * @param successor id of the instance that would take over, or "" for no instance; empty: no condition
 * @param lastAction stamp of the latest action of an operator on the pool; empty: no condition. Since version 11 of the rules
 */
public record Precondition(long epoch, Optional<String> successor, OptionalLong lastAction) {

    public Precondition(long epoch, Optional<String> successor) {
        this(epoch, successor, OptionalLong.empty());
    }

    /** The precondition that this command meets now. */
    static Precondition metBy(Command.Conditional command, Pool pool, ClusterTime now) {
        long epoch = pool.held().map(held -> held.grant().epoch().number()).orElse(0L);
        Optional<InstanceId> successor = command instanceof Command.Operate operate
                ? OperationProcessor.successorAfter(operate.operation(), pool, now)
                : Optional.empty();
        return new Precondition(
                epoch, Optional.of(successor.map(InstanceId::value).orElse("")), OptionalLong.of(pool.lastAction()));
    }

    /** The rejection of a command whose precondition no longer holds. An unknown pool is left to its processor. */
    static Optional<Rejected> rejectionOf(Command.Conditional command, Pools pools, ClusterTime now) {
        return command.precondition()
                .flatMap(required ->
                        pools.find(command.pool()).flatMap(pool -> required.compareWith(metBy(command, pool, now))));
    }

    private Optional<Rejected> compareWith(Precondition present) {
        if (epoch != present.epoch) {
            return Optional.of(Rejected.of(
                    RejectionReason.WRONG_EPOCH, "epoch", Long.toString(present.epoch), Long.toString(epoch)));
        }
        if (lastAction.isPresent() && !lastAction.equals(present.lastAction)) {
            return Optional.of(Rejected.of(
                    RejectionReason.OPERATOR_HAS_ACTED,
                    "last_action",
                    Long.toString(present.lastAction.orElseThrow()),
                    Long.toString(lastAction.getAsLong())));
        }
        if (successor.isPresent() && !successor.equals(present.successor)) {
            return Optional.of(Rejected.of(
                    RejectionReason.WRONG_SUCCESSOR, "successor", present.successorText(), successorText()));
        }
        return Optional.empty();
    }

    private String successorText() {
        return successor.filter(id -> !id.isEmpty()).orElse("no instance");
    }
}
