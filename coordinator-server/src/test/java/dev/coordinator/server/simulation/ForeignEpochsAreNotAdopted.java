package dev.coordinator.server.simulation;

import dev.coordinator.lease.Command.ReportedEpoch;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.LeaseEpoch;
import dev.coordinator.lease.LeaseState;

/** A reported epoch that isn't the instance's own is never returned to it. */
final class ForeignEpochsAreNotAdopted implements LogInvariant {

    @Override
    public void check(AppliedCommand appliedCommand) {
        if (appliedCommand.checkInResult().isEmpty()
                || !(appliedCommand.sender().orElseThrow().reportedEpoch() instanceof ReportedEpoch.Claimed claimed)) {
            return;
        }
        AppliedCommand.Sender sender = appliedCommand.sender().orElseThrow();
        CommandResult.CheckInResult checkInResult =
                appliedCommand.checkInResult().get();
        LeaseState.Held held =
                AppliedCommand.held(appliedCommand.before(), sender.pool()).orElse(null);
        boolean isOwn = held != null
                && held.grant().epoch().number() == claimed.number()
                && held.grant().primary().equals(sender.instance())
                && held.grant().incarnation().equals(sender.incarnationId());
        long given = checkInResult.validity().epoch().map(LeaseEpoch::number).orElse(0L);
        require(
                isOwn || given != claimed.number(),
                sender.pool(),
                () -> sender.instance() + " claims epoch " + given + ", which is not its own, and receives it");
    }
}
