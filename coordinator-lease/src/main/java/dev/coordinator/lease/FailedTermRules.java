package dev.coordinator.lease;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.LeaseState.LeaseGrant;
import java.util.Optional;

/**
 * Rules that tell failed terms from good ones (S11). They change no lease: only {@link Ranking} acts on the result. Before
 * version 9 of the rules, they store nothing.
 *
 * <p>Only a check-in of the primary shows that its work has run, so these rules have no deadline.
 */
final class FailedTermRules {

    private FailedTermRules() {}

    /** Call it after the grant. */
    static void termBegins(ApplyContext context, Instance holder) {
        Pool pool = holder.pool();
        FailedTerms failed = pool.failedTerms();
        if (failed.hasRecoveredSince(failed.lastEnd(), context.now())) {
            pool.setFailedTerms(failed.recovered());
        }
        holderChecksIn(context, holder);
    }

    /** Called for every renewal, so it returns at once in a pool without a failed term. */
    static void holderChecksIn(ApplyContext context, Instance holder) {
        Pool pool = holder.pool();
        FailedTerms failed = pool.failedTerms();
        if (failed.isEmpty() || !(pool.leaseState() instanceof LeaseState.Held held)) {
            return;
        }
        if (!failed.isWorking()) {
            if (!HostLabels.isYetToStart(holder, held.grant().epoch())) {
                pool.setFailedTerms(failed.withWorkSince(context.now()));
            }
        } else if (context.now().millisSince(failed.workingSince())
                >= pool.settings().flapWindowMillis()) {
            pool.forgetFailedTerms();
        } else if (failed.hasRecoveredSince(failed.workingSince(), context.now())) {
            pool.setFailedTerms(failed.recovered());
        }
    }

    /** Call it while the lease is still held. */
    static void termEnds(ApplyContext context, Pool pool, ChangeCause cause) {
        if (!context.usesRules(RulesVersion.V9) || pool.settings().flapWindowMillis() == 0) {
            return;
        }
        FailedTerms failed = pool.failedTerms();
        if (!hasFailed(context, pool, cause)) {
            // Work that ends in order interrupts the row. A planned move says nothing about it.
            boolean hasEndedInOrder = pool.leaseState() instanceof LeaseState.Held
                    && (cause == ChangeCause.LEFT || cause == ChangeCause.RELEASED);
            pool.setFailedTerms((hasEndedInOrder ? failed.recovered() : failed).withoutWork());
            return;
        }
        LeaseGrant grant = pool.held().orElseThrow().grant();
        long workMillis = failed.isWorking()
                ? context.now().millisSince(failed.workingSince()) - pool.primarySilentForMillis(context.now())
                : 0;
        pool.setFailedTerms(failed.withFailure(grant.epoch(), context.now(), workMillis));
        pool.instance(grant.primary())
                .ifPresent(instance -> instance.setFailedEpoch(grant.epoch().number()));
        if (pool.failedTerms().affectsRanking()) {
            // An instance that has made way for this term must not wait while broken ones take turns.
            pool.instances().forEach(instance -> instance.setYieldsUntil(ClusterTime.ZERO));
        }
    }

    /** A lease that is not renewed during a drain can expire although its holder checks in. That is no silence. */
    private static boolean hasFailed(ApplyContext context, Pool pool, ChangeCause cause) {
        Optional<Instance> holder = pool.primaryOrDesignated().filter(pool::isHeldBy);
        boolean hasReportedFailure = holder.filter(
                        instance -> !instance.attributes().electable()
                                || HostLabels.failureOf(instance).isPresent())
                .isPresent();
        boolean isDrainingOnTime = pool.leaseState() instanceof LeaseState.Draining
                && holder.filter(instance -> instance.isFresh(context.now())).isPresent();
        return switch (cause) {
            case PROCESS_DIED, SUPERSEDED, UNELECTABLE -> true;
            case EXPIRED -> hasReportedFailure || !isDrainingOnTime;
            default -> hasReportedFailure;
        };
    }

    /** Whether the term that has ended in this log entry was one of this instance, and has failed. */
    static boolean hasJustFailed(ApplyContext context, Instance instance) {
        FailedTerms failed = instance.pool().failedTerms();
        return !failed.isEmpty()
                && failed.lastEpoch() == instance.failedEpoch()
                && failed.lastEnd().equals(context.now());
    }
}
