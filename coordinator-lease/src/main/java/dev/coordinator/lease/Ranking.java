package dev.coordinator.lease;

import dev.coordinator.lease.Change.RankedCandidate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Ranking of the candidates for a lease.
 *
 * <p>First a filter: live, electable and not cordoned; in a paused pool only the last primary and the instance that an
 * operator selected. Then the order: the instance selected by an operator or by failback; instances that have just
 * released the lease last, the latest release at the end; fresh before stale; after repeated failures, the
 * {@linkplain InstanceTurns place in their queue}; has not given way; in the preferred site; higher priority; fewer recent losses;
 * longest continuously live; id. Failures and losses only affect the order, so a pool with candidates always gets a primary. Only a
 * fresh candidate is chosen.
 *
 * <p>The comparator sorts the best instance first. It is created for every check-in, so it is written as one method: a
 * chain of comparators takes longer to create than to use.
 */
final class Ranking implements Comparator<Instance> {

    private final Pool pool;
    private final ClusterTime now;
    private final Optional<InstanceId> target;

    Ranking(Pool pool, ClusterTime now) {
        this.pool = pool;
        this.now = now;
        this.target = pool.target();
    }

    @Override
    public int compare(Instance one, Instance other) {
        int by = Boolean.compare(isTarget(other), isTarget(one));
        if (by == 0) {
            by = yieldedUntil(one).compareTo(yieldedUntil(other));
        }
        if (by == 0) {
            by = Boolean.compare(other.isFresh(now), one.isFresh(now));
        }
        if (by == 0) {
            by = Long.compare(place(one), place(other));
        }
        if (by == 0) {
            by = Boolean.compare(one.turns().hasGivenWay(), other.turns().hasGivenWay());
        }
        if (by == 0) {
            by = Boolean.compare(other.isInPreferredSite(), one.isInPreferredSite());
        }
        if (by == 0) {
            by = Integer.compare(other.attributes().priority(), one.attributes().priority());
        }
        if (by == 0) {
            by = Integer.compare(one.recentLosses(now), other.recentLosses(now));
        }
        if (by == 0) {
            by = one.liveSince().compareTo(other.liveSince());
        }
        return by == 0 ? one.id().compareTo(other.id()) : by;
    }

    private ClusterTime yieldedUntil(Instance instance) {
        return instance.isYielding(now) ? instance.yieldsUntil() : ClusterTime.ZERO;
    }

    /** 0 ranks first. */
    private long place(Instance instance) {
        return pool.failedTerms().affectsRanking() ? instance.turns().placeAfterFailures() : 0;
    }

    /** Whether another candidate would be chosen, and this one ranks below it by a failed term. */
    boolean passesOverForFailure(Instance instance) {
        return choose().filter(best -> place(best) < place(instance)).isPresent();
    }

    /** Best fresh candidate. */
    Optional<Instance> choose() {
        return candidates().filter(instance -> instance.isFresh(now)).min(this);
    }

    /** Best fresh candidate except {@code one}. */
    Optional<Instance> chooseOther(Instance one) {
        return candidates()
                .filter(instance -> instance.isFresh(now) && !instance.id().equals(one.id()))
                .min(this);
    }

    /**
     * Successor for an operation without a target: the best eligible instance except the primary, fresh or stale, even
     * in a paused pool. One that would refuse the start comes last.
     */
    Optional<Instance> bestOther() {
        return pool.instances().stream()
                .filter(instance -> instance.isEligible() && !pool.isPrimary(instance.id()))
                .min(Comparator.comparing(DoubtRules::refusesStart).thenComparing(this));
    }

    /** Best fresh instance that is preferred to {@code holder} and has been eligible for the hold-down time. */
    Optional<Instance> chooseForFailback(Instance holder, Predicate<Instance> isBarred) {
        long holdDown = pool.settings().holdDownMillis();
        return candidates()
                .filter(instance -> instance.isPreferredTo(holder) && !isBarred.test(instance))
                .filter(instance -> instance.isFresh(now) && !instance.isYielding(now))
                .filter(instance -> !instance.eligibleFor(holdDown).isAfter(now))
                .min(this);
    }

    /**
     * Successor of a primary that gives way: the fresh candidate that has waited longest. Not one that is among the failed
     * terms or would refuse the start, because all the work would then stop for one of its parts.
     */
    Optional<Instance> chooseForGivingWay(RulesVersion rules, Predicate<Instance> isWanted) {
        return candidates()
                .filter(isWanted)
                .filter(instance ->
                        instance.attributes().work().failingParts().isEmpty() || !rules.isAtLeast(RulesVersion.V11))
                .filter(instance ->
                        !pool.isPrimary(instance.id()) && instance.turns().failedEpoch() == 0)
                .filter(instance -> instance.isFresh(now) && !DoubtRules.refusesStart(instance))
                .min(Comparator.comparingLong(
                                (Instance instance) -> instance.turns().movedEpoch())
                        .thenComparing(this));
    }

    /** Whether the instance passes the filter of this pool. */
    boolean mayBecomePrimary(Instance instance) {
        return instance.isEligible()
                && (pool.pause().isEmpty()
                        || pool.wasLastPrimary(instance.id())
                        || (isTarget(instance) && pool.isTargetChosenByOperator()));
    }

    private Stream<Instance> candidates() {
        return pool.instances().stream().filter(this::mayBecomePrimary);
    }

    private boolean isTarget(Instance instance) {
        return target.isPresent() && target.get().equals(instance.id());
    }

    /** The best two instances, without the primary or the designated one. */
    List<InstanceId> nextInLine() {
        Instance current = pool.primaryOrDesignated().orElse(null);
        Instance first = null;
        Instance second = null;
        for (Instance instance : pool.instances()) {
            if (instance == current || !mayBecomePrimary(instance)) {
                continue;
            }
            if (first == null || compare(instance, first) < 0) {
                second = first;
                first = instance;
            } else if (second == null || compare(instance, second) < 0) {
                second = instance;
            }
        }
        if (first == null) {
            return List.of();
        }
        return second == null ? List.of(first.id()) : List.of(first.id(), second.id());
    }

    /** Explains a choice: the chosen instance, and for each of the others why it was not chosen. */
    List<RankedCandidate> explain(Instance chosen) {
        List<RankedCandidate> rankedCandidates = new ArrayList<>();
        rankedCandidates.add(new RankedCandidate(chosen.id(), RankedCandidate.Verdict.CHOSEN));
        addOthers(rankedCandidates, Optional.of(chosen), instance -> instance != chosen, Change.MAX_CANDIDATES);
        return rankedCandidates;
    }

    /** Explains why instances could not be chosen. The next change covers the others. */
    List<RankedCandidate> explainIneligible() {
        List<RankedCandidate> rankedCandidates = new ArrayList<>();
        addOthers(
                rankedCandidates,
                Optional.empty(),
                instance -> !mayBecomePrimary(instance) || !instance.isFresh(now),
                Change.MAX_CANDIDATES);
        return rankedCandidates;
    }

    /** Explains the choice that would be made if the holder of the lease failed; {@code max} candidates at most. */
    List<RankedCandidate> explainFailover(Optional<InstanceId> holder, Optional<Instance> chosen, int max) {
        List<RankedCandidate> rankedCandidates = new ArrayList<>();
        chosen.ifPresent(
                instance -> rankedCandidates.add(new RankedCandidate(instance.id(), RankedCandidate.Verdict.CHOSEN)));
        Predicate<Instance> isOther =
                instance -> holder.filter(instance.id()::equals).isEmpty()
                        && chosen.filter(instance::equals).isEmpty();
        addOthers(rankedCandidates, chosen, isOther, max);
        return rankedCandidates;
    }

    private void addOthers(
            List<RankedCandidate> rankedCandidates, Optional<Instance> chosen, Predicate<Instance> which, int max) {
        pool.instances().stream()
                .filter(which)
                .sorted(Comparator.comparing((Instance instance) -> !mayBecomePrimary(instance))
                        .thenComparing(this))
                .limit(max - rankedCandidates.size())
                .forEach(instance ->
                        rankedCandidates.add(new RankedCandidate(instance.id(), verdict(instance, chosen))));
    }

    private RankedCandidate.Verdict verdict(Instance other, Optional<Instance> chosen) {
        if (other.isEvicted()) {
            return RankedCandidate.Verdict.EVICTED;
        }
        if (other.hasLeft()) {
            return RankedCandidate.Verdict.LEFT;
        }
        if (!other.isLive()) {
            return RankedCandidate.Verdict.LOST;
        }
        if (other.cordon().isPresent()) {
            return RankedCandidate.Verdict.CORDONED;
        }
        if (!other.attributes().electable()) {
            return RankedCandidate.Verdict.UNELECTABLE;
        }
        if (!mayBecomePrimary(other)) {
            return RankedCandidate.Verdict.PAUSED;
        }
        return chosen.map(instance -> verdictAgainst(instance, other)).orElse(RankedCandidate.Verdict.STALE);
    }

    private RankedCandidate.Verdict verdictAgainst(Instance chosen, Instance other) {
        if (isTarget(chosen)) {
            return RankedCandidate.Verdict.NOT_THE_TARGET;
        }
        if (other.isYielding(now) && other.yieldsUntil().isAfter(chosen.yieldsUntil())) {
            return RankedCandidate.Verdict.YIELDED;
        }
        if (!other.isFresh(now)) {
            return RankedCandidate.Verdict.STALE;
        }
        if (compare(other, chosen) < 0) {
            return RankedCandidate.Verdict.NOT_ITS_TURN;
        }
        if (place(other) > place(chosen)) {
            return other.turns().failedEpoch() == 0
                    ? RankedCandidate.Verdict.QUEUED
                    : RankedCandidate.Verdict.TERM_FAILED;
        }
        if (other.turns().hasGivenWay() && !chosen.turns().hasGivenWay()) {
            return RankedCandidate.Verdict.GAVE_WAY;
        }
        if (chosen.isInPreferredSite() && !other.isInPreferredSite()) {
            return RankedCandidate.Verdict.OTHER_SITE;
        }
        if (other.attributes().priority() < chosen.attributes().priority()) {
            return RankedCandidate.Verdict.LOWER_PRIORITY;
        }
        if (other.recentLosses(now) > chosen.recentLosses(now)) {
            return RankedCandidate.Verdict.MORE_LOSSES;
        }
        return other.liveSince().isAfter(chosen.liveSince())
                ? RankedCandidate.Verdict.LIVE_SHORTER
                : RankedCandidate.Verdict.LATER_ID;
    }
}
