package dev.coordinator.server.simulation;

import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.LeaseState;
import dev.coordinator.lease.StateSnapshot.PoolSnapshot;

/** S5†: the deadline of a lease never moves earlier, and later only by a check-in of its holder (S6). */
final class DeadlinesNeverMoveEarlier implements LogInvariant {

    @Override
    public void check(AppliedCommand appliedCommand) {
        for (PoolSnapshot after : appliedCommand.after().pools()) {
            LeaseState.Held now = AppliedCommand.held(after).orElse(null);
            LeaseState.Held before =
                    AppliedCommand.held(appliedCommand.before(), after.name()).orElse(null);
            if (now == null || before == null || !now.grant().equals(before.grant())) {
                continue;
            }
            require(
                    !before.deadline().isAfter(now.deadline()),
                    after.name(),
                    () -> "the deadline of epoch " + now.grant().epoch() + " moves from " + before.deadline() + " to "
                            + now.deadline());
            if (!now.deadline().equals(before.deadline())) {
                checkLonger(appliedCommand, after, now);
            }
        }
    }

    private void checkLonger(AppliedCommand appliedCommand, PoolSnapshot pool, LeaseState.Held now) {
        boolean byItsHolder = appliedCommand
                .sender()
                .filter(sender -> sender.pool().equals(pool.name())
                        && sender.instance().equals(now.grant().primary())
                        && sender.incarnationId().equals(now.grant().incarnation())
                        && !(sender.reportedEpoch() instanceof ReportedEpoch.None)
                        && !(sender.reportedEpoch() instanceof ReportedEpoch.Claimed claimed
                                && claimed.number() != now.grant().epoch().number()))
                .isPresent();
        require(
                byItsHolder && !appliedCommand.isRejected(),
                pool.name(),
                () -> "epoch " + now.grant().epoch() + " lasts longer, without a check-in of its holder");
        long ttl = pool.settings().leaseTtlMillis();
        require(
                now.deadline().equals(appliedCommand.now().plusMillis(ttl)),
                pool.name(),
                () -> "the deadline of epoch " + now.grant().epoch() + " is neither what it was nor a TTL from now");
        require(
                !(pool.leaseState() instanceof LeaseState.Draining draining)
                        || draining.cause().isPlanned(),
                pool.name(),
                () -> "epoch " + now.grant().epoch() + " is renewed though it drains");
    }
}
