package dev.coordinator.server.simulation;

import dev.coordinator.lease.Command;
import dev.coordinator.lease.LeaseState;
import dev.coordinator.lease.Liveness;
import dev.coordinator.lease.PoolSettings;
import dev.coordinator.lease.StateSnapshot.PoolSnapshot;

/** Before its first grant, a pool waits for {@code min_candidates} or until {@code bootstrap_wait} has passed. */
final class BootstrapWaits implements LogInvariant {

    @Override
    public void check(AppliedCommand appliedCommand) {
        for (PoolSnapshot before : appliedCommand.before().pools()) {
            if (before.leaseState() instanceof LeaseState.Bootstrapping boot) {
                AppliedCommand.pool(appliedCommand.after(), before.name())
                        .filter(after -> !(after.leaseState() instanceof LeaseState.Bootstrapping)
                                && !isOperated(appliedCommand))
                        .ifPresent(after -> checkOver(appliedCommand, boot, after));
            }
        }
    }

    /** An operator who fills the vacancy doesn't wait. */
    private static boolean isOperated(AppliedCommand appliedCommand) {
        return appliedCommand
                .processed()
                .filter(processed -> processed.command() instanceof Command.Operate)
                .isPresent();
    }

    private void checkOver(AppliedCommand appliedCommand, LeaseState.Bootstrapping boot, PoolSnapshot pool) {
        PoolSettings settings = pool.settings();
        long candidates = pool.instances().stream()
                .filter(instance -> instance.attributes().electable()
                        && instance.cordon().isEmpty()
                        && instance.liveness() == Liveness.LIVE)
                .count();
        boolean waited = settings.bootstrapWaitMillis() > 0
                && appliedCommand.now().millisSince(boot.since()) >= settings.bootstrapWaitMillis();
        require(
                waited || candidates >= settings.minCandidates(),
                pool.name(),
                "the bootstrap ended with " + candidates + " candidates");
    }
}
