package dev.coordinator.server.simulation;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.LeaseState;
import dev.coordinator.lease.StateSnapshot.PoolSnapshot;
import java.util.Optional;

/** In a paused pool, only the last primary, by id, and an operator's choice are designated or granted the lease. */
final class PausedPoolsMakeNoAutomaticMove implements LogInvariant {

    @Override
    public void check(AppliedCommand appliedCommand) {
        boolean operated = appliedCommand
                .processed()
                .filter(processed -> processed.command() instanceof Command.Operate)
                .isPresent();
        if (operated || appliedCommand.changes().isEmpty()) {
            return;
        }
        for (PoolSnapshot before : appliedCommand.before().pools()) {
            PoolSnapshot after =
                    AppliedCommand.pool(appliedCommand.after(), before.name()).orElse(null);
            boolean scheduled = appliedCommand
                    .changes(ChangeKind.SWITCHOVER_BEGUN)
                    .anyMatch(change -> change.pool().equals(before.name()));
            if (after == null
                    || scheduled
                    || before.pause().isEmpty()
                    || !before.pause().equals(after.pause())) {
                continue;
            }
            appliedCommand.changes().stream()
                    .filter(change -> change.pool().equals(before.name()))
                    .filter(change -> change.kind() == ChangeKind.DESIGNATED || change.kind() == ChangeKind.GRANTED)
                    .forEach(change -> require(
                            before.lastPrimary().equals(change.to())
                                    || namedByAnOperator(before).equals(change.to()),
                            before.name(),
                            change.to().orElseThrow() + " is " + change.kind() + " while the pool is paused"));
        }
    }

    private static Optional<InstanceId> namedByAnOperator(PoolSnapshot pool) {
        if (pool.leaseState() instanceof LeaseState.Draining draining) {
            return isAutomatic(draining.trigger().cause()) ? Optional.empty() : draining.successor();
        }
        LeaseState.Vacant vacancy = null;
        if (pool.leaseState() instanceof LeaseState.Vacant vacant) {
            vacancy = vacant;
        } else if (pool.leaseState() instanceof LeaseState.Designated designated) {
            vacancy = designated.vacancy();
        }
        return vacancy == null || isAutomatic(vacancy.trigger().cause()) ? Optional.empty() : vacancy.target();
    }

    private static boolean isAutomatic(ChangeCause cause) {
        return cause == ChangeCause.FAILBACK || cause == ChangeCause.GAVE_WAY;
    }
}
