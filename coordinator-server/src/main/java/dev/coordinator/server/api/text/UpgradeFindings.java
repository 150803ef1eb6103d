package dev.coordinator.server.api.text;

import dev.coordinator.lease.RulesVersion;
import dev.coordinator.server.cluster.NodeId;
import dev.coordinator.server.membership.UpgradePlan;
import dev.coordinator.v1.Finding;
import dev.coordinator.v1.PendingUpgrade;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Status and finding of an upgrade that is not finalized. It is a problem only if it won't finish without an operator. */
public final class UpgradeFindings {

    private static final String FINALIZE = "coordctl cluster finalize-upgrade";
    private static final String HOLD = "coordctl cluster hold-upgrade";
    private static final long MINUTE_MILLIS = 60_000;

    private UpgradeFindings() {}

    public static PendingUpgrade status(UpgradePlan plan, long nowMillis) {
        return PendingUpgrade.newBuilder()
                .setFinalizationMs(plan.hasDate() ? date(plan, nowMillis) : 0)
                .setHeld(plan.isHeld())
                .setBlocked(plan.isBlocked())
                .setText(text(plan, nowMillis))
                .build();
    }

    public static Finding of(UpgradePlan plan, long nowMillis) {
        return NodeFindings.finding(
                NodeFindings.severity(plan.isBlocked()), "versions", "", text(plan, nowMillis), remedy(plan));
    }

    /** In whole minutes, because each report of another node moves it by some seconds. */
    private static long date(UpgradePlan plan, long nowMillis) {
        return Math.ceilDiv(nowMillis + plan.remaining().toMillis(), MINUTE_MILLIS) * MINUTE_MILLIS;
    }

    private static String text(UpgradePlan plan, long nowMillis) {
        return "the upgrade is not finalized: rules version " + plan.activeRules() + " is active, and version "
                + RulesVersion.latestNumber() + " " + outlook(plan, nowMillis)
                + plan.withoutJobRoom()
                        .map(pool -> "; the jobs of " + pool + " wait for it, because their records need more room")
                        .orElse("");
    }

    private static String outlook(UpgradePlan plan, long nowMillis) {
        if (plan.isHeld()) {
            return "is held by an operator";
        }
        if (plan.isBlocked()) {
            return "is overdue; " + obstacles(plan);
        }
        return plan.hasDate()
                ? "follows at " + ChangeText.time(date(plan, nowMillis)) + ", after which no node can roll back"
                : "follows a week after the upgrade of " + names(plan.older());
    }

    private static String obstacles(UpgradePlan plan) {
        List<String> obstacles = new ArrayList<>();
        if (!plan.older().isEmpty()) {
            obstacles.add("of an older release: " + names(plan.older()));
        }
        if (!plan.silent().isEmpty()) {
            obstacles.add("not reached: " + names(plan.silent()));
        }
        return String.join("; ", obstacles);
    }

    private static String remedy(UpgradePlan plan) {
        if (plan.isHeld()) {
            return "if you won't roll back: " + FINALIZE;
        }
        if (!plan.older().isEmpty()) {
            return "upgrade the remaining nodes, one at a time; to take longer than a week: " + HOLD;
        }
        if (!plan.isBlocked()) {
            return "to finish it now: " + FINALIZE + "; to wait longer: " + HOLD;
        }
        return "start, replace or remove the nodes that are not reached";
    }

    private static String names(List<NodeId> nodes) {
        return nodes.stream().map(NodeId::value).collect(Collectors.joining(", "));
    }
}
