package dev.coordinator.cli.fleet;

import dev.coordinator.v1.Primary;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Plan that the operator has confirmed at a question. The command plans again while it runs, and this keeps it from
 * doing what the operator hasn't seen. Each method throws {@link PoolLeftException} in that case.
 */
final class ConfirmedPlan {

    private static final String REMEDY = ". Run the command again to see the new plan";

    private final Map<String, PoolStep> steps;

    ConfirmedPlan(List<PoolStep> planned) {
        this.steps = planned.stream().collect(Collectors.toMap(PoolStep::pool, step -> step));
    }

    PoolStep requireStep(String pool) {
        PoolStep step = steps.get(pool);
        if (step == null) {
            throw new PoolLeftException("the confirmed plan has no step for it" + REMEDY);
        }
        return step;
    }

    void requireMove(PoolMembers pool, String to) {
        PoolStep step = requireStep(pool.name());
        String from = pool.pool().getPrimary().getInstanceId();
        if (!step.from().equals(from) || !step.to().equals(to)) {
            throw new PoolLeftException("the confirmed plan has no move from " + from + " to " + to + REMEDY);
        }
    }

    /** A move that has ended at another instance is no success. */
    void requireArrival(PoolMembers after) {
        PoolStep step = requireStep(after.name());
        Primary primary = after.pool().getPrimary();
        if (after.pool().hasPrimary() && !List.of(step.from(), step.to()).contains(primary.getInstanceId())) {
            throw new PoolLeftException(primary.getInstanceId() + " has taken over instead of " + step.to() + REMEDY);
        }
    }
}
