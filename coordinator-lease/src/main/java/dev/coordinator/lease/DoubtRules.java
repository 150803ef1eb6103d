package dev.coordinator.lease;

import java.util.List;

/**
 * Rules for instances that doubt whether they can start their program. A doubt is a guess: it lets a job prefer another host,
 * and never leaves a pool without a primary. Since version 7 of the rules.
 */
final class DoubtRules {

    private DoubtRules() {}

    /** Whether the holder has a job and a doubt, and should keep the job all the same. */
    static boolean hasNoBetterHost(ApplyContext context, Instance holder) {
        return doubtsItsJob(context, holder)
                && holder.pool().instances().stream()
                        .noneMatch(other -> other.isEligible() && other.isFresh(context.now()) && !hasDoubt(other));
    }

    /** Instances that step back with a holder that releases its lease. Otherwise two hosts in doubt could pass a job back and forth. */
    static List<Instance> yieldingWith(ApplyContext context, Instance holder) {
        return doubtsItsJob(context, holder) && !hasNoBetterHost(context, holder)
                ? holder.pool().instances().stream()
                        .filter(DoubtRules::hasDoubt)
                        .toList()
                : List.of();
    }

    /** Whether the host of a preferred instance reports a failure, a refusal, or a doubt about its job. */
    static boolean barsFailback(ApplyContext context, Instance preferred) {
        ReportedJobs report = preferred.pool().reportOf(preferred);
        return doubtsItsJob(context, preferred)
                || (context.usesRules(RulesVersion.V7) && report.has(ReportedJobs.ProblemKind.START_FAILED))
                // Rules before version 8 never store these kinds.
                || report.has(ReportedJobs.ProblemKind.TERM_FAILED)
                || refusesStart(preferred);
    }

    /** Whether the instance is certain that it would not start its work. Rules before version 8 never store that. */
    static boolean refusesStart(Instance instance) {
        return instance.pool().reportOf(instance).has(ReportedJobs.ProblemKind.START_REFUSED);
    }

    /** An instance reports its job once it has been primary. Called for each renewal, so the cheap conditions come first. */
    private static boolean doubtsItsJob(ApplyContext context, Instance instance) {
        return context.usesRules(RulesVersion.V7)
                && !instance.pool().jobState().reporters().isEmpty()
                && hasDoubt(instance)
                && !instance.pool().reportOf(instance).jobs().isEmpty();
    }

    static boolean hasDoubt(Instance instance) {
        return instance.pool().reportOf(instance).questionsStart();
    }
}
