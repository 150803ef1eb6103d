package dev.coordinator.server.membership;

import com.google.common.collect.Comparators;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.RulesVersion;
import dev.coordinator.server.cluster.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Plan for an upgrade that is not finalized: when the leader will finalize it, and what prevents that.
 *
 * @param activeRules the version of the rules that is in force
 * @param remaining until each upgraded node that responds has run for {@link #WAIT}; zero if jobs wait
 * @param withoutJobRoom a pool whose jobs can't run until the upgrade is finalized
 * @param older nodes that don't support the newest rules
 * @param silent nodes whose release is unknown at present
 */
public record UpgradePlan(
        int activeRules,
        boolean isHeld,
        Duration remaining,
        Optional<PoolName> withoutJobRoom,
        List<NodeId> older,
        List<NodeId> silent) {

    /** The time in which an operator can try a release, and still roll back. */
    public static final Duration WAIT = Duration.ofDays(7);

    /**
     * What a node knows of the cluster.
     *
     * @param nodes all of them. Witnesses and joining nodes apply the log too
     * @param others the info of the other nodes that have responded lately
     */
    public record KnownNodes(NodeId self, Set<NodeId> nodes, Map<NodeId, NodeInfo> others) {}

    static UpgradePlan of(int activeRules, Optional<PoolName> withoutJobRoom, UpgradeProgress own, KnownNodes known) {
        List<NodeId> older = new ArrayList<>();
        List<NodeId> silent = new ArrayList<>();
        Duration shortestRun = own.ranFor();
        for (NodeId node : new TreeSet<>(known.nodes())) {
            NodeInfo info = known.others().get(node);
            if (info != null && info.newestRules() < RulesVersion.latestNumber()) {
                older.add(node);
                continue;
            }
            if (info != null && info.upgrade().isPresent()) {
                shortestRun = Comparators.min(shortestRun, info.upgrade().get().ranFor());
            } else if (!node.equals(known.self())) {
                silent.add(node);
            }
        }
        return new UpgradePlan(
                activeRules,
                own.hold().rules() > activeRules,
                withoutJobRoom.isPresent() ? Duration.ZERO : Comparators.max(Duration.ZERO, WAIT.minus(shortestRun)),
                withoutJobRoom,
                List.copyOf(older),
                List.copyOf(silent));
    }

    /** Whether the upgrade should be finalized by now. */
    public boolean isDue() {
        return !isHeld && remaining.isZero();
    }

    public boolean isSafe() {
        return older.isEmpty() && silent.isEmpty();
    }

    /** Whether it is due or jobs wait for it, but it needs an operator. */
    public boolean isBlocked() {
        return isHeld ? withoutJobRoom.isPresent() : isDue() && !isSafe();
    }

    /** Whether {@link #remaining} is the time until it is finalized. */
    public boolean hasDate() {
        return !isHeld && older.isEmpty() && !isBlocked();
    }
}
