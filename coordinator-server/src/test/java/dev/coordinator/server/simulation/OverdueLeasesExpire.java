package dev.coordinator.server.simulation;

import dev.coordinator.lease.StateSnapshot.PoolSnapshot;

/**
 * A lease expires exactly when the timestamp has reached its deadline. Deadlines are processed before the commands of
 * an entry.
 */
final class OverdueLeasesExpire implements LogInvariant {

    @Override
    public void check(AppliedCommand appliedCommand) {
        for (PoolSnapshot pool : appliedCommand.after().pools()) {
            AppliedCommand.held(pool)
                    .ifPresent(held -> require(
                            held.deadline().isAfter(appliedCommand.now()),
                            pool.name(),
                            () -> "at " + appliedCommand.now() + " epoch "
                                    + held.grant().epoch() + " is held until " + held.deadline()));
        }
    }
}
