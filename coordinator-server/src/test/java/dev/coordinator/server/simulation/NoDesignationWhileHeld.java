package dev.coordinator.server.simulation;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.PoolName;
import java.util.HashSet;
import java.util.Set;

/** While a lease is held, draining or not, no instance is designated. */
final class NoDesignationWhileHeld implements LogInvariant {

    private final Set<PoolName> held = new HashSet<>();

    @Override
    public void check(AppliedCommand appliedCommand) {
        for (Change change : appliedCommand.changes()) {
            if (change.kind() == ChangeKind.GRANTED) {
                held.add(change.pool());
            } else if (change.kind() == ChangeKind.POOL_DELETED
                    || (change.kind() == ChangeKind.VACATED && change.epoch() != 0)) {
                held.remove(change.pool());
            } else if (change.kind() == ChangeKind.DESIGNATED) {
                require(
                        !held.contains(change.pool()),
                        change.pool(),
                        change.to().orElseThrow() + " is designated while the lease is held");
            }
        }
    }
}
