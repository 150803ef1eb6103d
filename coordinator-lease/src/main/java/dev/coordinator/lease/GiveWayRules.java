package dev.coordinator.lease;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.Trigger;
import dev.coordinator.lease.LeaseState.DrainCause;
import dev.coordinator.lease.WorkFacts.BrokenPart;
import java.util.List;
import java.util.Optional;

/**
 * Rules by which a primary with a part that keeps failing gives way to another instance, in a planned move. Only version
 * 10 of the rules stores such parts.
 *
 * <p>They act only on a check-in of the primary, whose response then asks it to stop. So they have no deadline.
 */
final class GiveWayRules {

    private GiveWayRules() {}

    /** A new instance joins the end of the queue, because its id may be all that is new. */
    static void instanceJoins(ApplyContext context, Instance instance) {
        if (instance.pool().giveWayMoves().count() > 0) {
            instance.setTurns(instance.turns().movedIn(context.idAllocator().lastEpoch()));
        }
    }

    /** What suspends failback suspends these moves too: an operator's move, a hold of the jobs, a cancelled handover. */
    static ClusterTime notBefore(Pool pool) {
        return ClusterTime.later(pool.giveWayMoves().pauseEnd(), pool.failbackNotBefore());
    }

    /** Starts the move if it is due. Called for every renewal, so it returns at once if no part fails. */
    static Optional<LeaseState.Draining> startIfDue(ApplyContext context, Instance holder, LeaseState.Held held) {
        if (holder.attributes().work().failingParts().isEmpty()) {
            return Optional.empty();
        }
        Pool pool = holder.pool();
        List<BrokenPart> parts = failingParts(holder);
        if (parts.isEmpty()
                || pool.pause().isPresent()
                || pool.failbackNotBefore().isAfter(context.now())) {
            return Optional.empty();
        }
        if (pool.giveWayMoves().hasEnded(context.now())) {
            forgetSuccessors(pool);
        }
        return chooseSuccessor(context, holder, parts)
                .map(successor -> start(context, holder, successor, held, parts.getFirst()));
    }

    /** A job that fails on a host with a doubt needn't wait for the pause or for its turn to get to a host without one. */
    private static Optional<Instance> chooseSuccessor(ApplyContext context, Instance holder, List<BrokenPart> parts) {
        Ranking ranking = new Ranking(holder.pool(), context.now());
        RulesVersion rules = context.idAllocator().rules();
        boolean blamesHost = rules.isAtLeast(RulesVersion.V11)
                && DoubtRules.hasDoubt(holder)
                && parts.stream().anyMatch(BrokenPart::isJob);
        boolean isDue = !holder.pool().giveWayMoves().pauseEnd().isAfter(context.now());
        return ranking.chooseForGivingWay(rules, other -> blamesHost && !DoubtRules.hasDoubt(other))
                .or(() -> ranking.chooseForGivingWay(rules, _ -> isDue));
    }

    /** An instance that has given way keeps its place: a nightly job needs days to fail again. */
    private static void forgetSuccessors(Pool pool) {
        pool.instances().stream()
                .filter(instance -> !instance.turns().hasGivenWay())
                .forEach(instance -> instance.setTurns(instance.turns().movedIn(0)));
    }

    /** The successor goes to the end of the queue too. Otherwise one that crashes would be chosen each time. */
    private static LeaseState.Draining start(
            ApplyContext context, Instance holder, Instance successor, LeaseState.Held held, BrokenPart part) {
        Pool pool = holder.pool();
        long epoch = held.grant().epoch().number();
        holder.setTurns(holder.turns().movedIn(epoch));
        successor.setTurns(successor.turns().movedIn(epoch));
        pool.setGiveWayMoves(pool.giveWayMoves().withMove(context.now()));
        return new LeaseTransitions(context, pool)
                .drain(
                        held,
                        DrainCause.GIVING_WAY,
                        Trigger.withComment(ChangeCause.GAVE_WAY, part.describe()),
                        Optional.of(successor.id()));
    }

    /**
     * Whether an operator has paused all jobs for which the holder gives way. A holder that no longer reports any part
     * may just have stopped its work, so that move continues.
     */
    static boolean areAllPartsPaused(Instance holder) {
        return !holder.attributes().work().failingParts().isEmpty()
                && failingParts(holder).isEmpty();
    }

    /** Without the jobs that an operator has paused. */
    static List<BrokenPart> failingParts(Instance holder) {
        return holder.attributes().work().failingParts().stream()
                .filter(part -> !part.isJob()
                        || !holder.pool().checkpoints().values().containsKey(PoolJobs.PAUSE + part.name()))
                .toList();
    }
}
