package dev.coordinator.server.simulation;

import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.Role;
import dev.coordinator.lease.RoleReason;
import java.util.HashMap;
import java.util.Map;

/** A sequence number that isn't above the last applied one is never applied, as long as the instance is remembered†. */
final class StaleSequencesChangeNothing implements LogInvariant {

    private final Map<AppliedCommand.InstanceIncarnation, Long> applied = new HashMap<>();

    @Override
    public void check(AppliedCommand appliedCommand) {
        // Sequence numbers are forgotten with their instance.
        if (appliedCommand.forgetsInstances()) {
            applied.keySet()
                    .removeIf(incarnation -> AppliedCommand.instance(
                                    appliedCommand.after(), incarnation.pool(), incarnation.instance())
                            .isEmpty());
        }
        appliedCommand
                .sender()
                .filter(sender -> !sender.incarnationId().isBare())
                .ifPresent(sender -> {
                    AppliedCommand.InstanceIncarnation incarnation = sender.instanceIncarnation();
                    if (isApplied(appliedCommand)) {
                        long last = applied.getOrDefault(incarnation, 0L);
                        require(
                                sender.seq() > last,
                                incarnation.pool(),
                                () -> incarnation + ": seq " + sender.seq() + " is applied after " + last);
                        applied.put(incarnation, sender.seq());
                    }
                });
    }

    private static boolean isApplied(AppliedCommand appliedCommand) {
        CommandResult commandResult = appliedCommand.processed().orElseThrow().commandResult();
        if (commandResult instanceof CommandResult.Left left) {
            return left.ended().isPresent();
        }
        return commandResult instanceof CommandResult.CheckInResult checkInResult
                && checkInResult.role() != Role.SUPERSEDED
                && checkInResult.reason() != RoleReason.PROVE_INCARNATION;
    }
}
