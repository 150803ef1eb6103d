package dev.coordinator.server.api.move;

import dev.coordinator.server.api.move.MovePlanner.JobCare;
import dev.coordinator.v1.DrainStep;
import dev.coordinator.v1.Instance;
import java.util.Optional;

/** Move into a site. A pool without a primary needs no step: the lease rules then choose one by the preference. */
record SiteGoal(String site, JobCare jobs, FleetCensus census) implements MoveGoal {

    @Override
    public Optional<DrainStep.Builder> next(MovePlanner pool, String successor) {
        Optional<Instance> arriving = pool.nextPrimary().filter(this::isInSite);
        if (arriving.isPresent()) {
            return Optional.of(pool.awaitHandover().setSuccessor(arriving.get().getInstanceId()));
        }
        Optional<Instance> primary = pool.nextPrimary().or(pool::primary);
        return primary.isEmpty() || isInSite(primary.get())
                ? Optional.empty()
                : Optional.of(fromAnotherSite(pool, successor));
    }

    private DrainStep.Builder fromAnotherSite(MovePlanner pool, String planned) {
        Optional<String> to = pool.candidates(census.drainedLabels()).stream()
                .filter(this::isInSite)
                .min(pool.byRank()
                        .thenComparing(each -> !each.getInstanceId().equals(planned))
                        .thenComparing(pool.byPlaceInLine()))
                .map(Instance::getInstanceId);
        if (to.isEmpty()) {
            return pool.instances().stream().anyMatch(each -> each.getLive() && isInSite(each))
                    ? MovePlanner.skip("no instance in " + site + " can be primary")
                            .setRemedy("To see why: coordctl explain "
                                    + pool.pool().getName())
                    : MovePlanner.skip("it has no live instance in " + site);
        }
        if (pool.obstacle().isPresent()) {
            return MovePlanner.skip(pool.obstacle().get());
        }
        return pool.isMoving()
                ? pool.awaitHandover().setSuccessor(to.get())
                : pool.switchOver(to.get(), "switch over to " + to.get(), jobs);
    }

    private boolean isInSite(Instance instance) {
        return MovePlanner.isIn(site, instance);
    }
}
