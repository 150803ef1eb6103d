package dev.coordinator.server.simulation;

import dev.coordinator.lease.ClusterTime;

/** No deadline that has passed is left unprocessed. Otherwise the ticker would tick in vain, or never. */
final class NoDeadlineIsMissed implements LogInvariant {

    @Override
    public void check(AppliedCommand appliedCommand) {
        ClusterTime due = appliedCommand.machine().nextDue().orElse(ClusterTime.NEVER);
        if (!due.isAfter(appliedCommand.now())) {
            throw broken("due " + due + " is unprocessed at " + appliedCommand.now());
        }
    }
}
