package dev.coordinator.lease;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Change.Trigger;
import dev.coordinator.lease.CommandResult.RejectionReason;
import dev.coordinator.lease.CommandResult.Violation;
import java.util.List;
import java.util.Optional;

/** Processor of changes to the settings of a pool, which it creates if there is none. */
record SettingsProcessor(ApplyContext context, Pools pools) {

    /** Dry run: returns the rejection or the resulting settings, and changes nothing. */
    static CommandResult preview(Pools pools, PoolName name, SettingsOverrides change) {
        Optional<Pool> known = pools.find(name);
        TtlCap cap = pools.policy().ttlCap();
        StatedLease lease = known.map(Pool::statedLease).orElse(cap.initialLease());
        SettingsOverrides before = known.map(Pool::settingsOverrides).orElse(SettingsOverrides.NONE);
        PoolSettings after = lease.below(overridesAfter(before, lease, change)).effective();
        List<Violation> violations = SettingsValidator.violationsOf(after, cap, pools.usesRules(RulesVersion.V10));
        if (!violations.isEmpty()) {
            return new CommandResult.Rejected(RejectionReason.INVALID_SETTINGS, violations);
        }
        return known.isEmpty() && pools.size() >= pools.limits().pools()
                ? CommandResult.Rejected.limitReached("pool", pools.limits().pools() + " pools", pools.size())
                : new CommandResult.SettingsApplied(after);
    }

    /**
     * An operator who sets a part of the timing keeps the rest of a stated lease. But a change that is valid only
     * without that lease is accepted, too: what an instance states must not block an operator.
     */
    private static SettingsOverrides overridesAfter(
            SettingsOverrides before, StatedLease lease, SettingsOverrides change) {
        SettingsOverrides own = change.over(before);
        SettingsOverrides kept = change.over(lease.below(before));
        return change.hasTiming()
                        && SettingsValidator.violationsOf(kept.effective()).isEmpty()
                ? kept
                : own;
    }

    CommandResult apply(Command.SetPoolSettings command) {
        CommandResult foreseen = preview(pools, command.pool(), command.overrides());
        if (foreseen instanceof CommandResult.Rejected) {
            return foreseen;
        }
        Optional<Pool> known = pools.find(command.pool());
        if (known.isEmpty()) {
            Optional<BudgetRules.Refusal> refusal =
                    pools.budgetRules().refusalOfNewPool(command.pool(), command.account(), 0);
            if (refusal.isPresent()) {
                return refusal.get().toRejection();
            }
        }
        Pool pool = known.orElseGet(() -> pools.create(context, command.pool(), command.account()));
        pool.setSettingsOverrides(overridesAfter(pool.settingsOverrides(), pool.statedLease(), command.overrides()));
        Trigger trigger = Trigger.requestedBy(command.requester(), ChangeCause.REQUESTED);
        pool.recordChange(context, ChangeKind.SETTINGS_CHANGED, trigger, Optional.empty(), Optional.empty(), 0);
        LeaseTransitions transitions = new LeaseTransitions(context, pool);
        transitions.waitForCandidates();
        transitions.applyDue();
        pools.reschedule(context, pool);
        return new CommandResult.SettingsApplied(pool.settings());
    }
}
