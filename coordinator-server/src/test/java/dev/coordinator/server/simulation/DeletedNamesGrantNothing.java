package dev.coordinator.server.simulation;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.LeaseState;
import dev.coordinator.lease.PoolName;
import java.util.HashMap;
import java.util.Map;

/** The name of a pool that was deleted with a live lease grants nothing until its deadline†. */
final class DeletedNamesGrantNothing implements LogInvariant {

    private final Map<PoolName, Long> tombstoneUntil = new HashMap<>();

    @Override
    public void check(AppliedCommand appliedCommand) {
        for (Change change : appliedCommand.changes()) {
            PoolName pool = change.pool();
            if (change.kind() == ChangeKind.POOL_DELETED) {
                AppliedCommand.held(appliedCommand.before(), pool)
                        .map(LeaseState.Held::deadline)
                        .ifPresent(deadline -> tombstoneUntil.put(pool, deadline.millis()));
            } else if (change.kind() == ChangeKind.DESIGNATED || change.kind() == ChangeKind.GRANTED) {
                long until = tombstoneUntil.getOrDefault(pool, 0L);
                boolean unsafe = isUnsafe(appliedCommand);
                require(
                        unsafe || appliedCommand.now().millis() >= until,
                        pool,
                        change.to().orElseThrow() + " is chosen, and the deleted pool's lease lasts until " + until
                                + "ms");
            }
        }
    }

    private static boolean isUnsafe(AppliedCommand appliedCommand) {
        return appliedCommand.changes().stream().anyMatch(change -> change.cause() == ChangeCause.UNSAFE_NOW);
    }
}
