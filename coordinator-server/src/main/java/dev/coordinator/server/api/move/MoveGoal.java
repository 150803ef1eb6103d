package dev.coordinator.server.api.move;

import dev.coordinator.lease.PoolView.InstanceView;
import dev.coordinator.v1.DrainStep;
import java.util.List;
import java.util.Optional;

/** Where the primaries move. It is made for one plan, after a {@link FleetCensus}, and then guides each step. */
sealed interface MoveGoal permits DrainGoal, SiteGoal, RebalanceGoal {

    /**
     * The next step of a pool; empty if it needs none. Safe for use by any thread, once the plan is complete.
     *
     * @param successor the one in the plan, which is chosen if no other instance is better; may be empty
     */
    Optional<DrainStep.Builder> next(MovePlanner pool, String successor);

    /** The first step of a pool, for the plan. */
    default Optional<DrainStep.Builder> first(MovePlanner pool) {
        return next(pool, "");
    }

    /** Whether a pool with this instance may need a step. Most pools of a large cluster aren't on a drained host. */
    default boolean concerns(InstanceView instance) {
        return true;
    }

    /** The instances that the steps of a pool will cordon or uncordon. */
    default List<String> instances(MovePlanner pool) {
        return List.of();
    }

    /** What the operator should know about a pool that needs no step. */
    default Optional<String> note(MovePlanner pool) {
        return Optional.empty();
    }
}
