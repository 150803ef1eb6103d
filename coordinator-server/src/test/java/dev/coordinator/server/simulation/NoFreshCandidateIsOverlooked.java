package dev.coordinator.server.simulation;

import dev.coordinator.lease.LeaseState;
import dev.coordinator.lease.StateSnapshot.PoolSnapshot;

/**
 * S7: a pool that is not paused is not left vacant while it has a candidate that is on time, and the designated
 * instance is on time.
 */
final class NoFreshCandidateIsOverlooked implements LogInvariant {

    @Override
    public void check(AppliedCommand appliedCommand) {
        for (PoolSnapshot pool : appliedCommand.after().pools()) {
            if (pool.leaseState() instanceof LeaseState.Vacant && pool.pause().isEmpty()) {
                pool.instances().stream()
                        .filter(instance ->
                                OnlyCandidatesOnTimeAreChosen.mayBeChosen(pool, instance, appliedCommand.now()))
                        .findFirst()
                        .ifPresent(instance -> require(
                                false, pool.name(), "the pool is left vacant, and " + instance.id() + " is on time"));
            } else if (pool.leaseState() instanceof LeaseState.Designated designated) {
                require(
                        AppliedCommand.instance(pool, designated.instance())
                                .filter(instance ->
                                        OnlyCandidatesOnTimeAreChosen.mayBeChosen(pool, instance, appliedCommand.now()))
                                .isPresent(),
                        pool.name(),
                        () -> designated.instance() + " is designated, and is not on time any more");
            }
        }
    }
}
