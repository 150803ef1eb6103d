package dev.coordinator.server.api.move;

import dev.coordinator.lease.PoolView.InstanceView;
import dev.coordinator.lease.Role;
import dev.coordinator.server.api.move.MovePlanner.JobCare;
import dev.coordinator.server.api.query.LabelFilter;
import dev.coordinator.v1.DrainStep;
import dev.coordinator.v1.Instance;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Drain of a host, or its end. It spreads the successors over the other hosts, and {@link PoolDrain} decides the rest.
 */
final class DrainGoal implements MoveGoal {

    private final String label;
    private final LabelFilter host;
    private final boolean isUndo;
    private final JobCare jobs;
    private final FleetCensus census;

    /** @param label {@code KEY=VALUE} */
    DrainGoal(String label, boolean isUndo, JobCare jobs, FleetCensus census) {
        this.label = label;
        this.host = LabelFilter.parse(label);
        this.isUndo = isUndo;
        this.jobs = jobs;
        this.census = census;
    }

    @Override
    public Optional<DrainStep.Builder> next(MovePlanner pool, String successor) {
        return isUndo ? drainOf(pool).undo() : drainOf(pool).next(bestElsewhere(pool, successor), jobs);
    }

    @Override
    public boolean concerns(InstanceView instance) {
        if (isUndo) {
            return host.hasDrained(instance);
        }
        boolean holdsLease = instance.role() == Role.PRIMARY || instance.role() == Role.DRAINING;
        return host.matches(instance) && (holdsLease || !host.hasDrained(instance));
    }

    @Override
    public List<String> instances(MovePlanner pool) {
        return isUndo ? drainOf(pool).drained() : drainOf(pool).uncordoned();
    }

    @Override
    public Optional<String> note(MovePlanner pool) {
        return drainOf(pool).note();
    }

    private PoolDrain drainOf(MovePlanner pool) {
        return new PoolDrain(pool, label, this::isOnHost);
    }

    private boolean isOnHost(Instance instance) {
        return host.value().equals(Optional.ofNullable(instance.getLabelsMap().get(host.key())));
    }

    /**
     * A candidate of the best rank elsewhere. Among equals, the one whose host has the fewest primaries, and then the
     * cluster's own choice. An instance without the label is the last choice, because it may be on the drained host.
     */
    private Optional<Instance> bestElsewhere(MovePlanner pool, String planned) {
        return pool.candidates(census.drainedLabels()).stream()
                .filter(each -> !isOnHost(each))
                .min(Comparator.comparing((Instance each) -> !each.containsLabels(host.key()))
                        .thenComparing(pool.byRank())
                        .thenComparing(each -> !each.getInstanceId().equals(planned))
                        .thenComparingInt(census::plannedPrimariesBeside)
                        .thenComparing(pool.byPlaceInLine()));
    }
}
