package dev.coordinator.lease;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.Trigger;
import dev.coordinator.lease.CommandResult.RejectionReason;
import java.util.Optional;

/**
 * Processor of leave requests: ends one incarnation of an instance, and the lease that it holds. The report that a
 * process has died does the same, but counts as a loss of the instance.
 */
record LeaveProcessor(ApplyContext context, Pools pools) {

    CommandResult leave(Command.Leave leave) {
        Optional<Pool> known = pools.find(leave.pool());
        if (known.isEmpty()) {
            return CommandResult.Rejected.unknownPool(leave.pool());
        }
        Pool pool = known.get();
        Optional<Instance> remembered = pool.instance(leave.instance());
        if (remembered.isEmpty()) {
            return CommandResult.Rejected.unknownInstance("instance_id", leave.instance());
        }
        Instance instance = remembered.get();
        if (!leave.incarnation().equals(instance.incarnation())) {
            Optional<LeaseEpoch> held = pool.epochHeldBy(leave.instance(), leave.incarnation());
            boolean endsSomething = held.isPresent() || instance.mayBeReloadOf(leave.incarnation());
            if (endsSomething && !leave.incarnation().isBare() && context.usesRules(RulesVersion.V3)) {
                return leaveAsPredecessor(instance, leave, held);
            }
            RejectionReason why = leave.incarnation().isBare()
                    ? RejectionReason.INCARNATION_REQUIRED
                    : RejectionReason.WRONG_INCARNATION;
            return CommandResult.Rejected.of(
                    why,
                    "incarnation",
                    "the current incarnation of the instance",
                    leave.incarnation().toString());
        }
        if (instance.hasEnded()) {
            return new CommandResult.Left(Optional.empty());
        }
        if (BareDuplicates.mayBeFromOther(context, instance, "")) {
            return CommandResult.Rejected.of(
                    RejectionReason.INCARNATION_REQUIRED,
                    "incarnation",
                    "set",
                    leave.incarnation().toString());
        }
        if (!leave.incarnation().isBare() && leave.seq() <= instance.seq()) {
            return CommandResult.Rejected.staleSequence(leave.seq(), instance.seq());
        }
        return endIncarnation(pool, instance, leave);
    }

    /** A replaced incarnation leaves, as in a reload. That ends its lease, and the report of a duplicate id. */
    private CommandResult leaveAsPredecessor(Instance instance, Command.Leave leave, Optional<LeaseEpoch> held) {
        if (instance.incarnationHistory().isLate(leave.incarnation(), leave.seq())) {
            return CommandResult.Rejected.of(
                    RejectionReason.STALE_SEQUENCE, "seq", "above the last one applied", Long.toString(leave.seq()));
        }
        if (instance.mayBeReloadOf(leave.incarnation())) {
            instance.clearDuplicateId();
            pools.ledger().recount(instance.pool());
        }
        if (held.isPresent()) {
            if (isDeath(leave)) {
                instance.recordLoss(context.now());
            }
            new LeaseTransitions(context, instance.pool()).endLeaseOfPredecessor(instance, trigger(leave, held.get()));
            pools.reschedule(context, instance.pool());
        }
        return new CommandResult.Left(held);
    }

    private CommandResult endIncarnation(Pool pool, Instance instance, Command.Leave leave) {
        instance.setSeq(leave.seq());
        context.idAllocator().revokeHandle(instance);
        if (isDeath(leave)) {
            instance.die(context.now());
        } else {
            instance.leave(context.now());
        }
        LeaseTransitions transitions = new LeaseTransitions(context, pool);
        Optional<LeaseEpoch> ended = pool.epochHeldBy(instance.id(), instance.incarnation());
        ended.ifPresent(epoch -> transitions.endLease(withLabelledFailure(trigger(leave, epoch), instance)));
        transitions.revalidate();
        transitions.fillVacancy();
        pools.reschedule(context, pool);
        return new CommandResult.Left(ended);
    }

    private Trigger trigger(Command.Leave leave, LeaseEpoch held) {
        return leave.failure()
                .filter(failure -> failure.concerns(held) && context.usesRules(RulesVersion.V10))
                .map(Trigger::failed)
                .orElse(Trigger.of(isDeath(leave) ? ChangeCause.PROCESS_DIED : ChangeCause.LEFT));
    }

    /** Only version 9 of the rules takes the reason from a label. */
    private Trigger withLabelledFailure(Trigger trigger, Instance holder) {
        if (!context.usesRules(RulesVersion.V9) || context.usesRules(RulesVersion.V10)) {
            return trigger;
        }
        return HostLabels.asWorkFacts(holder.attributes().labels())
                .failure()
                .map(failure -> Trigger.withComment(trigger.cause(), failure.reason()))
                .orElse(trigger);
    }

    /** A process that reports the failure of its work is alive, whatever it tells nodes that ignore that report. */
    private boolean isDeath(Command.Leave leave) {
        return leave.processDied() && leave.failure().isEmpty() && context.usesRules(RulesVersion.V4);
    }
}
