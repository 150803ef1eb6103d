package dev.coordinator.server.simulation;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.PoolName;
import java.util.HashSet;
import java.util.Set;

/**
 * A recorded dual claim is true. No process of that instance was ever granted the epoch: not in this pool, nor in a deleted
 * or forgotten pool of the same name, nor in a lost cluster.
 */
final class DualClaimsAreTrue implements LogInvariant {

    private final Set<Grant> grants = new HashSet<>();

    private record Grant(PoolName pool, InstanceId to, long epoch) {
        static Grant of(Change change) {
            return new Grant(change.pool(), change.to().orElseThrow(), change.epoch());
        }
    }

    @Override
    public void check(AppliedCommand appliedCommand) {
        if (appliedCommand.changes().isEmpty()) {
            return;
        }
        appliedCommand.changes(ChangeKind.GRANTED).map(Grant::of).forEach(grants::add);
        appliedCommand
                .changes(ChangeKind.DUAL_CLAIM)
                .map(Grant::of)
                .forEach(claim -> require(
                        !grants.contains(claim),
                        claim.pool,
                        claim.to + " is recorded to claim the foreign epoch " + claim.epoch
                                + ", which was granted to it"));
    }
}
