package dev.coordinator.server.simulation;

import dev.coordinator.lease.Change.ChangeCause;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.LeaseState;
import dev.coordinator.lease.PoolName;
import dev.coordinator.lease.Role;
import dev.coordinator.lease.RoleReason;
import dev.coordinator.lease.StateSnapshot.PoolSnapshot;
import java.util.HashMap;
import java.util.Map;

/**
 * A planned handover is cancelled by time exactly one drain timeout after the first response that asks the primary to
 * stop. After that, the primary is not asked any more.
 */
final class HandoversEnd implements LogInvariant {

    private final Map<PoolName, Long> askedSince = new HashMap<>();

    @Override
    public void check(AppliedCommand appliedCommand) {
        appliedCommand
                .changes(ChangeKind.DRAIN_CALLED_OFF)
                .filter(change -> change.cause() == ChangeCause.TIMED_OUT)
                .forEach(change -> require(
                        askedSince.containsKey(change.pool()),
                        change.pool(),
                        "a handover is cancelled and the primary was never asked to stop"));
        for (PoolSnapshot pool : appliedCommand.after().pools()) {
            if (!(pool.leaseState() instanceof LeaseState.Draining draining)
                    || !draining.cause().isPlanned()) {
                askedSince.remove(pool.name());
            } else {
                require(
                        draining.callOffAt().isAfter(appliedCommand.now()),
                        pool.name(),
                        "a handover continues past its drain timeout");
                boolean asked = appliedCommand
                        .checkInResult()
                        .filter(checkInResult -> checkInResult.pool().equals(pool.name())
                                && checkInResult.role() == Role.DRAINING
                                && checkInResult.reason() == RoleReason.HANDOVER)
                        .isPresent();
                if (asked) {
                    askedSince.putIfAbsent(pool.name(), appliedCommand.now().millis());
                }
            }
        }
    }
}
