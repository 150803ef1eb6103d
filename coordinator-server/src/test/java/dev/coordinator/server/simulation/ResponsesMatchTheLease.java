package dev.coordinator.server.simulation;

import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.LeaseState;
import dev.coordinator.lease.PoolSettings;
import dev.coordinator.lease.Role;
import dev.coordinator.lease.StateSnapshot.PoolSnapshot;
import java.util.Optional;

/**
 * A response grants only what the receiver's own process holds: a TTL less the margin after a renewal; the remaining time
 * less the margin in a drain without renewal†. Any other role than PRIMARY or DRAINING receives nothing.
 */
final class ResponsesMatchTheLease implements LogInvariant {

    @Override
    public void check(AppliedCommand appliedCommand) {
        appliedCommand.checkInResult().ifPresent(checkInResult -> {
            if (checkInResult.role() == Role.PRIMARY || checkInResult.role() == Role.DRAINING) {
                checkHolder(appliedCommand, checkInResult);
            } else {
                require(
                        checkInResult.validity().epoch().isEmpty()
                                && checkInResult.validity().validMillis() == 0,
                        checkInResult.pool(),
                        () -> checkInResult.instance() + " is " + checkInResult.role() + " and receives "
                                + checkInResult.validity());
            }
        });
    }

    private void checkHolder(AppliedCommand appliedCommand, CommandResult.CheckInResult checkInResult) {
        PoolSnapshot pool = AppliedCommand.pool(appliedCommand.after(), checkInResult.pool())
                .orElseThrow();
        AppliedCommand.Sender sender = appliedCommand.sender().orElseThrow();
        Optional<LeaseState.Held> own = AppliedCommand.held(pool)
                .filter(held -> held.grant().primary().equals(sender.instance())
                        && held.grant().incarnation().equals(sender.incarnationId())
                        && checkInResult
                                .validity()
                                .epoch()
                                .equals(Optional.of(held.grant().epoch())));
        require(
                own.isPresent(),
                checkInResult.pool(),
                () -> checkInResult.instance() + " (incarnation " + sender.incarnationId() + ") receives "
                        + checkInResult.validity() + ", and " + pool.leaseState() + " holds");
        long left = own.map(held -> held.deadline().millisSince(appliedCommand.now()))
                .orElse(0L);
        PoolSettings settings = pool.settings();
        boolean drains = pool.leaseState() instanceof LeaseState.Draining;
        boolean runsOut = pool.leaseState() instanceof LeaseState.Draining draining
                && !draining.cause().isPlanned();
        long max = runsOut
                ? Math.max(0, Math.min(left, settings.leaseTtlMillis()) - settings.safetyMarginMillis())
                : settings.leaseTtlMillis() - settings.safetyMarginMillis();
        require(
                checkInResult.validity().validMillis() <= max
                        && (checkInResult.role() == Role.DRAINING ? drains : !runsOut),
                checkInResult.pool(),
                () -> checkInResult.instance() + " is " + checkInResult.role() + " for "
                        + checkInResult.validity().validMillis() + " ms, of " + max);
    }
}
