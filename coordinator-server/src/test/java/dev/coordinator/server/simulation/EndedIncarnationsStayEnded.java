package dev.coordinator.server.simulation;

import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.Role;
import dev.coordinator.lease.StateSnapshot;
import dev.coordinator.lease.StateSnapshot.InstanceSnapshot;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** An incarnation that has left or was replaced stays SUPERSEDED as long as its instance is remembered. */
final class EndedIncarnationsStayEnded implements LogInvariant {

    private final Set<AppliedCommand.InstanceIncarnation> gone = new HashSet<>();

    @Override
    public void check(AppliedCommand appliedCommand) {
        appliedCommand
                .sender()
                .filter(sender -> gone.contains(sender.instanceIncarnation()))
                .ifPresent(sender -> {
                    if (AppliedCommand.instance(appliedCommand.before(), sender.pool(), sender.instance())
                            .isEmpty()) {
                        gone.removeIf(incarnation -> incarnation.pool().equals(sender.pool())
                                && incarnation.instance().equals(sender.instance()));
                    }
                });
        appliedCommand
                .checkInResult()
                .ifPresent(checkInResult -> appliedCommand
                        .sender()
                        .ifPresent(sender -> require(
                                !gone.contains(sender.instanceIncarnation()) || checkInResult.role() == Role.SUPERSEDED,
                                checkInResult.pool(),
                                () -> sender.instanceIncarnation() + " had ended and is " + checkInResult.role())));
        if (appliedCommand.sender().isPresent()) {
            remember(appliedCommand);
        } else if (appliedCommand.forgetsInstances()) {
            gone.removeIf(incarnation -> AppliedCommand.instance(
                            appliedCommand.after(), incarnation.pool(), incarnation.instance())
                    .isEmpty());
        }
    }

    private void remember(AppliedCommand appliedCommand) {
        appliedCommand
                .sender()
                .filter(sender -> !sender.incarnationId().isBare())
                .ifPresent(sender -> {
                    if (appliedCommand.processed().orElseThrow().commandResult() instanceof CommandResult.Left) {
                        gone.add(sender.instanceIncarnation());
                    }
                    instance(appliedCommand.before(), sender)
                            .filter(before -> !before.incarnation().isBare())
                            .filter(before -> !instance(appliedCommand.after(), sender)
                                    .map(InstanceSnapshot::incarnation)
                                    .equals(Optional.of(before.incarnation())))
                            .ifPresent(before -> gone.add(new AppliedCommand.InstanceIncarnation(
                                    sender.pool(), sender.instance(), before.incarnation())));
                });
    }

    private static Optional<InstanceSnapshot> instance(StateSnapshot snapshot, AppliedCommand.Sender sender) {
        return AppliedCommand.instance(snapshot, sender.pool(), sender.instance());
    }
}
