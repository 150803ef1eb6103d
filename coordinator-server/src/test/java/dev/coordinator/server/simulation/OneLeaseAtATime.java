package dev.coordinator.server.simulation;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.PoolName;
import java.util.HashMap;
import java.util.Map;

/** S1 in the replicated state: a lease begins only when no other is held, and ends once. */
final class OneLeaseAtATime implements LogInvariant {

    private final Map<PoolName, Long> currentEpochs = new HashMap<>();

    @Override
    public void check(AppliedCommand appliedCommand) {
        for (Change change : appliedCommand.changes()) {
            PoolName pool = change.pool();
            if (change.kind() == ChangeKind.GRANTED) {
                require(
                        !currentEpochs.containsKey(pool),
                        pool,
                        "epoch " + change.epoch() + " is granted while epoch " + currentEpochs.get(pool) + " is held");
                currentEpochs.put(pool, change.epoch());
            } else if (change.kind() == ChangeKind.POOL_DELETED) {
                currentEpochs.remove(pool);
            } else if (change.kind() == ChangeKind.VACATED && change.epoch() != 0) {
                Long ended = currentEpochs.remove(pool);
                require(
                        ended != null && ended == change.epoch(),
                        pool,
                        "epoch " + change.epoch() + " ends, and " + ended + " was held");
            }
        }
    }
}
