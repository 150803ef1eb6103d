package dev.coordinator.lease;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.Trigger;
import dev.coordinator.lease.LeaseState.LeaseGrant;
import java.util.Optional;

/**
 * Rules that tell failed terms from good ones (S11). They change no lease: only {@link Ranking} and failback act on the
 * result. Before version 9 of the rules, they store nothing.
 *
 * <p>Only a check-in of the primary shows that its work has run, so these rules have no deadline.
 */
final class FailedTermRules {

    private FailedTermRules() {}

    /** A new instance waits behind those that have failed. Otherwise broken ones could pass them for ever under new ids. */
    static void instanceJoins(ApplyContext context, Instance instance) {
        if (context.usesRules(RulesVersion.V10)) {
            instance.setTurns(
                    instance.turns().joinedAfter(instance.pool().failedTerms().lastEpoch()));
        }
    }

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
            if (workOf(context, holder).hasStartedIn(held.grant().epoch())) {
                pool.setFailedTerms(failed.withWorkSince(context.now()));
            }
        } else if (failed.workedMillis() + context.now().millisSince(failed.workingSince())
                >= pool.settings().flapWindowMillis()) {
            pool.forgetFailedTerms();
        } else if (failed.hasRecoveredSince(failed.workingSince(), context.now())) {
            pool.setFailedTerms(failed.recovered());
        }
    }

    private static WorkFacts workOf(ApplyContext context, Instance instance) {
        return context.usesRules(RulesVersion.V10)
                ? instance.attributes().work()
                : HostLabels.asWorkFacts(instance.attributes().labels());
    }

    /** The failure that these attributes report for a term. To be unelectable at its end is one, for whatever reason. */
    static Optional<Trigger> reportedFailure(InstanceAttributes reported, LeaseEpoch epoch) {
        return reported.electable()
                ? reported.work().failureIn(epoch).map(Trigger::failed)
                : Optional.of(Trigger.unelectable(reported));
    }

    /** Replaces the trigger of an orderly end by the failure that the holder has reported before, if there is one. */
    static Trigger withoutFalsePlan(ApplyContext context, Pool pool, Trigger how) {
        if (!context.usesRules(RulesVersion.V10) || !how.cause().isPlanned()) {
            return how;
        }
        LeaseEpoch epoch = pool.held().orElseThrow().grant().epoch();
        return pool.holder()
                .flatMap(holder -> reportedFailure(holder.attributes(), epoch))
                .orElse(how);
    }

    /** Returns whether the term has failed. Call it while the lease is still held. */
    static boolean termEnds(ApplyContext context, Pool pool, ChangeCause cause) {
        boolean hasFailed = hasFailed(context, pool, cause);
        if (context.usesRules(RulesVersion.V9) && pool.settings().flapWindowMillis() > 0) {
            if (hasFailed) {
                recordFailure(context, pool);
            } else {
                recordOtherEnd(context, pool, cause);
            }
        }
        return hasFailed;
    }

    /** Work that ends in order interrupts the row. A planned move says nothing about it. */
    private static void recordOtherEnd(ApplyContext context, Pool pool, ChangeCause cause) {
        FailedTerms failed =
                pool.failedTerms().plusWork(context.usesRules(RulesVersion.V10) ? workMillis(context, pool) : 0);
        boolean hasEndedInOrder = pool.leaseState() instanceof LeaseState.Held
                && (cause == ChangeCause.LEFT || cause == ChangeCause.RELEASED);
        pool.setFailedTerms((hasEndedInOrder ? failed.recovered() : failed).withoutWork());
    }

    private static void recordFailure(ApplyContext context, Pool pool) {
        FailedTerms failed = pool.failedTerms();
        LeaseGrant grant = pool.held().orElseThrow().grant();
        pool.setFailedTerms(failed.withFailure(grant.epoch(), context.now(), workMillis(context, pool)));
        pool.instance(grant.primary())
                .ifPresent(instance -> instance.setTurns(
                        instance.turns().failedIn(grant.epoch().number())));
        if (pool.failedTerms().affectsRanking()) {
            // An instance that has made way for this term must not wait while broken ones take turns.
            pool.instances().forEach(instance -> instance.setYieldsUntil(ClusterTime.ZERO));
        }
    }

    /** How long the work of the current term has run, up to the last check-in of its primary. */
    private static long workMillis(ApplyContext context, Pool pool) {
        FailedTerms failed = pool.failedTerms();
        return failed.isWorking()
                ? context.now().millisSince(failed.workingSince()) - pool.primarySilentForMillis(context.now())
                : 0;
    }

    /** A lease that is not renewed during a drain can expire although its holder checks in. That is no silence. */
    private static boolean hasFailed(ApplyContext context, Pool pool, ChangeCause cause) {
        Optional<Instance> holder = pool.holder();
        LeaseEpoch epoch = pool.held().orElseThrow().grant().epoch();
        boolean hasReportedFailure = holder.filter(
                        instance -> !instance.attributes().electable()
                                || workOf(context, instance).failureIn(epoch).isPresent())
                .isPresent();
        boolean isDrainingOnTime = pool.leaseState() instanceof LeaseState.Draining
                && holder.filter(instance -> instance.isFresh(context.now())).isPresent();
        return switch (cause) {
            case PROCESS_DIED, WORK_FAILED, SUPERSEDED, UNELECTABLE -> true;
            case EXPIRED -> hasReportedFailure || !isDrainingOnTime;
            default -> hasReportedFailure;
        };
    }

    /** Whether the term that has ended in this log entry was one of this instance, and has failed. */
    static boolean hasJustFailed(ApplyContext context, Instance instance) {
        FailedTerms failed = instance.pool().failedTerms();
        return !failed.isEmpty()
                && failed.lastEpoch() == instance.turns().failedEpoch()
                && failed.lastEnd().equals(context.now());
    }
}
