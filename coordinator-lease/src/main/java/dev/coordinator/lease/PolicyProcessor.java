package dev.coordinator.lease;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Change.Trigger;
import dev.coordinator.lease.CommandResult.RejectionReason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Processor of changes to the {@link ClusterPolicy}. They are rare, and each visits all pools that it concerns. */
record PolicyProcessor(ApplyContext context, Pools pools, Requester requester) {

    CommandResult process(PolicyChange change) {
        if (!context.usesRules(RulesVersion.V5)) {
            return ClusterPolicy.NOT_FINALIZED;
        }
        return switch (change) {
            case PolicyChange.PreferSite prefer -> preferSite(prefer);
            case PolicyChange.ClearSitePreferences(String prefix) ->
                setSitePreferences(prefix, preferencesOutside(prefix));
            case PolicyChange.CapTtl(long millis) -> capTtl(millis);
            case PolicyChange.ConfirmTtlCap(long millis) -> confirmTtlCap(millis);
            case PolicyChange.SetStateBudget(long bytes) -> setStateBudget(bytes);
            case PolicyChange.AssumePredecessor _ -> assumePredecessor();
            case PolicyChange.CountFromClock _ -> countFromClock();
        };
    }

    private CommandResult assumePredecessor() {
        if (!context.usesRules(RulesVersion.V10)) {
            return CommandResult.Rejected.needsRules(RulesVersion.V10);
        }
        skipToClock();
        pools.setPolicy(pools.policy().withPredecessorEnd(Optional.of(context.now())));
        return CommandResult.BARRIER_PASSED;
    }

    private CommandResult countFromClock() {
        if (!context.usesRules(RulesVersion.V11)) {
            return CommandResult.Rejected.needsRules(RulesVersion.V11);
        }
        skipToClock();
        return CommandResult.BARRIER_PASSED;
    }

    /** A clock that is centuries ahead must not use up the epochs. */
    private void skipToClock() {
        context.idAllocator().skipTo(1000 * Math.min(context.wallMillis(), LeaseEpoch.LIMIT / 2000));
    }

    private CommandResult setStateBudget(long bytes) {
        if (!context.usesRules(RulesVersion.V6)) {
            return CommandResult.Rejected.needsRules(RulesVersion.V6);
        }
        if (bytes < 1 || bytes > StateBudget.MAX_BYTES) {
            return CommandResult.Rejected.of(
                    RejectionReason.OUT_OF_RANGE,
                    BudgetRules.FIELD,
                    "1 to " + StateBudget.MAX_BYTES,
                    Long.toString(bytes));
        }
        pools.budgetRules().setBudget(bytes);
        return CommandResult.BARRIER_PASSED;
    }

    private CommandResult preferSite(PolicyChange.PreferSite prefer) {
        List<SitePreference> preferences = preferencesOutside(prefer.prefix());
        if (preferences.size() >= SitePreference.MAX_PER_CLUSTER) {
            return CommandResult.Rejected.limitReached(
                    "prefix", SitePreference.MAX_PER_CLUSTER + " site preferences", preferences.size());
        }
        preferences.add(new SitePreference(prefer.prefix(), prefer.site(), requester, context.wallMillis()));
        preferences.sort(Comparator.comparing(SitePreference::prefix));
        return setSitePreferences(prefer.prefix(), preferences);
    }

    private List<SitePreference> preferencesOutside(String prefix) {
        List<SitePreference> kept = new ArrayList<>(pools.policy().sitePreferences());
        kept.removeIf(each -> each.prefix().startsWith(prefix));
        return kept;
    }

    private CommandResult setSitePreferences(String prefix, List<SitePreference> preferences) {
        ClusterPolicy policy = pools.policy().with(preferences);
        pools.setPolicy(policy);
        Optional<String> site = policy.preferredSiteOf(prefix);
        for (Pool pool : pools.withPrefix(prefix)) {
            boolean changes = !site.equals(pool.preferredSite());
            pool.setPreferredSite(site);
            if (changes && pool.instances().stream().anyMatch(Instance::hasSite)) {
                applyNewPreference(pool);
            }
        }
        return CommandResult.BARRIER_PASSED;
    }

    /**
     * Failback is suspended, because it would move all primaries at once and cut off their running jobs. The operator's
     * tool moves them one by one.
     */
    private void applyNewPreference(Pool pool) {
        pools.beforeChange(pool);
        Requester recorded = new Requester(requester.name(), comment(pool.preferredSite()));
        Trigger trigger = Trigger.requestedBy(recorded, ChangeCause.REQUESTED);
        pool.recordChange(context, ChangeKind.SETTINGS_CHANGED, trigger, Optional.empty(), Optional.empty(), 0);
        new LeaseTransitions(context, pool).suspendFailback();
        pools.applyDue(context, pool);
    }

    /** The comment becomes part of the replicated state: another text needs a new {@link RulesVersion}. */
    private String comment(Optional<String> site) {
        String change = site.map(name -> "prefer site " + name).orElse("prefer no site");
        return requester.comment().isEmpty() ? change : change + ": " + requester.comment();
    }

    /**
     * A pool in use must already be within the cap. Shortening its TTL here would also shorten its safety margin, on
     * which its application relies to stop in time.
     */
    private CommandResult capTtl(long millis) {
        TtlCap current = pools.policy().ttlCap();
        boolean mayRaise = context.usesRules(RulesVersion.V10);
        long max = mayRaise ? TtlCap.NONE.millis() : current.millis();
        if (millis < TtlCap.MIN_MILLIS || millis > max) {
            String why = mayRaise || current.equals(TtlCap.NONE) ? "" : ", because a cap can't be raised";
            return CommandResult.Rejected.of(
                    RejectionReason.OUT_OF_RANGE,
                    "max_lease_ttl_ms",
                    TtlCap.MIN_MILLIS + " to " + max + why,
                    Long.toString(millis));
        }
        List<Pool> above = pools.all().stream()
                .filter(pool -> pool.settings().leaseTtlMillis() > millis)
                .toList();
        List<Pool> inUse =
                above.stream().filter(PolicyProcessor::hasTimingInUse).toList();
        if (!inUse.isEmpty()) {
            return poolsAboveCap(inUse, millis);
        }
        TtlCap cap = new TtlCap(millis, Math.max(millis, current.confirmedMillis()), endOfAllLeases(current));
        pools.setPolicy(pools.policy().with(cap));
        for (Pool unused : above) {
            pools.beforeChange(unused);
            unused.setStatedLease(cap.initialLease());
        }
        return CommandResult.BARRIER_PASSED;
    }

    /** Any other pool is like a new one, which starts with a default that fits the cap. */
    private static boolean hasTimingInUse(Pool pool) {
        return !pool.instances().isEmpty() || pool.settingsOverrides().hasTiming();
    }

    private static CommandResult poolsAboveCap(List<Pool> above, long millis) {
        Pool longest = above.stream()
                .max(Comparator.comparingLong(pool -> pool.settings().leaseTtlMillis()))
                .orElseThrow();
        return CommandResult.Rejected.of(
                RejectionReason.OUT_OF_RANGE,
                "max_lease_ttl_ms",
                "at least " + longest.settings().leaseTtlMillis() + ", the lease_ttl of the pool " + longest.name()
                        + " (pools with a longer TTL: " + above.size() + ")",
                Long.toString(millis));
    }

    /** A lease keeps its deadline when its pool gets a shorter TTL, so it may outlast the cap. */
    private ClusterTime endOfAllLeases(TtlCap current) {
        ClusterTime end = ClusterTime.later(current.earlierLeasesEnd(), pools.quietUntil());
        for (Pool pool : pools.all()) {
            if (pool.leaseState() instanceof LeaseState.Deleted deleted) {
                end = ClusterTime.later(end, deleted.until());
            } else if (pool.held().isPresent()) {
                end = ClusterTime.later(end, pool.leaseDeadline());
            }
        }
        return end;
    }

    private CommandResult confirmTtlCap(long millis) {
        TtlCap cap = pools.policy().ttlCap();
        if (millis >= cap.millis() && millis < cap.confirmedMillis()) {
            pools.setPolicy(pools.policy().with(new TtlCap(cap.millis(), millis, endOfAllLeases(cap))));
        }
        return CommandResult.BARRIER_PASSED;
    }
}
