package dev.coordinator.lease;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Change.Trigger;
import java.util.List;
import java.util.Optional;

/**
 * Rules by which a pool adopts the lease that its instances state.
 *
 * <p>The settings must not flap when instances disagree. So a stated lease stays while a live instance states it. It
 * ends without a replacement only when no remembered instance states any. And after it was replaced or has ended, the
 * next change waits for the flap window.
 */
final class StatedLeaseRules {

    private StatedLeaseRules() {}

    /**
     * Adopts the lease that a live instance states, if the pool may. Allocates nothing unless it does.
     *
     * @return whether the settings have changed
     */
    static boolean adoptStated(ApplyContext context, Instance instance, TtlCap cap) {
        Pool pool = instance.pool();
        long stated = instance.attributes().leaseTtlMillis();
        StatedLease current = pool.statedLease();
        if (stated == 0 || stated > cap.millis() || (stated == current.ttlMillis() && !current.isNodeDefault())) {
            return false;
        }
        if (!mayChange(context, pool) || isStatedByLiveInstance(pool) || !isValid(pool, stated)) {
            return false;
        }
        change(context, pool, stated, false, isStated(current));
        recordChange(context, instance, "states a lease of " + stated + " ms");
        return true;
    }

    /**
     * Returns to the default, if no instance states a lease. Allocates nothing unless it does.
     *
     * @param nodeDefaultMillis default of the node that received the check-in; 0: it has none of its own
     * @return whether the settings have changed
     */
    static boolean adoptDefault(ApplyContext context, Instance instance, long nodeDefaultMillis, TtlCap cap) {
        Pool pool = instance.pool();
        StatedLease current = pool.statedLease();
        boolean wasStated = isStated(current);
        long defaultMillis =
                nodeDefaultMillis == 0 ? cap.defaultTtlMillis() : Math.min(nodeDefaultMillis, cap.millis());
        if (!wasStated && (nodeDefaultMillis == 0 || defaultMillis == current.ttlMillis())) {
            return false;
        }
        if (!mayChange(context, pool)
                || instance.attributes().leaseTtlMillis() != 0
                || isAnyStated(pool)
                || !isValid(pool, defaultMillis)) {
            return false;
        }
        // No instance disagrees with the next statement, so that needn't wait.
        change(context, pool, defaultMillis, defaultMillis != 0, wasStated && !context.usesRules(RulesVersion.V10));
        if (wasStated) {
            recordChange(context, instance, "no longer states a lease");
        }
        return true;
    }

    /** Explains why the pool does not use the lease that the instance states; empty if it does. */
    static String notice(ApplyContext context, Instance instance, TtlCap cap) {
        Pool pool = instance.pool();
        long stated = instance.attributes().leaseTtlMillis();
        if (stated == 0 || stated == pool.settings().leaseTtlMillis()) {
            return "";
        }
        String uses = "the pool uses a lease of " + pool.settings().leaseTtlMillis() + " ms, not " + stated + " ms: ";
        if (pool.settingsOverrides().hasTiming()) {
            return uses + "an operator has set its timing";
        }
        if (stated > cap.millis()) {
            return uses + "the cluster's TTL is capped at " + cap.millis() + " ms"
                    + (context.usesRules(RulesVersion.V10) ? TtlCap.remedy(stated) : "");
        }
        if (isStatedByLiveInstance(pool)) {
            return uses + "another live instance states it";
        }
        ClusterTime keptUntil = pool.statedLease().keptUntil();
        return keptUntil.isAfter(context.now())
                ? uses + "its lease was changed less than flap_window ago"
                : uses + "that doesn't fit the settings of its operator, such as retention";
    }

    private static boolean mayChange(ApplyContext context, Pool pool) {
        return context.usesRules(RulesVersion.V3)
                && !pool.settingsOverrides().hasTiming()
                && !pool.statedLease().keptUntil().isAfter(context.now());
    }

    private static boolean isStated(StatedLease lease) {
        return lease.ttlMillis() != 0 && !lease.isNodeDefault();
    }

    private static boolean isStatedByLiveInstance(Pool pool) {
        List<Instance> instances = pool.instances();
        for (int i = 0; i < instances.size() && isStated(pool.statedLease()); i++) {
            Instance each = instances.get(i);
            if (each.isLive()
                    && each.attributes().leaseTtlMillis() == pool.statedLease().ttlMillis()) {
                return true;
            }
        }
        return false;
    }

    private static boolean isAnyStated(Pool pool) {
        List<Instance> instances = pool.instances();
        for (int i = 0; i < instances.size(); i++) {
            if (instances.get(i).attributes().leaseTtlMillis() != 0) {
                return true;
            }
        }
        return false;
    }

    private static boolean isValid(Pool pool, long ttlMillis) {
        StatedLease lease = new StatedLease(ttlMillis, false, ClusterTime.ZERO);
        return SettingsValidator.violationsOf(
                        lease.below(pool.settingsOverrides()).effective())
                .isEmpty();
    }

    /** Only instances that are overdue by what they were told can be lost by this: see {@link Instance#isToldLongerInterval}. */
    private static void change(ApplyContext context, Pool pool, long ttlMillis, boolean isNodeDefault, boolean isKept) {
        StatedLease current = pool.statedLease();
        ClusterTime keptUntil =
                isKept ? context.now().plusMillis(pool.settings().flapWindowMillis()) : current.keptUntil();
        pool.setStatedLease(new StatedLease(ttlMillis, isNodeDefault, keptUntil));
        pool.instances().forEach(each -> each.markLostIfDue(context.now()));
    }

    /** The comment becomes part of the replicated state: another text needs a new {@link RulesVersion}. */
    private static void recordChange(ApplyContext context, Instance instance, String comment) {
        Trigger trigger = Trigger.requestedBy(new Requester("instance " + instance.id(), comment), ChangeCause.NONE);
        instance.pool()
                .recordChange(context, ChangeKind.SETTINGS_CHANGED, trigger, Optional.empty(), Optional.empty(), 0);
    }
}
