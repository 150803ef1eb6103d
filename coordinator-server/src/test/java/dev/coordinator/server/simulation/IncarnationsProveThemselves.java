package dev.coordinator.server.simulation;

import dev.coordinator.lease.ChallengedIncarnation;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.Liveness;
import dev.coordinator.lease.StateSnapshot.InstanceSnapshot;
import dev.coordinator.lease.StateSnapshot.PoolSnapshot;

/**
 * A registered instance is taken over by another incarnation only if that process repeats its nonce or certifies the
 * current incarnation dead. It doesn't inherit the lease.
 */
final class IncarnationsProveThemselves implements LogInvariant {

    @Override
    public void check(AppliedCommand appliedCommand) {
        for (PoolSnapshot pool : appliedCommand.after().pools()) {
            for (InstanceSnapshot instance : pool.instances()) {
                AppliedCommand.instance(appliedCommand.before(), pool.name(), instance.id())
                        .filter(before -> !before.incarnation().equals(instance.incarnation()))
                        .filter(before -> !before.incarnation().isBare())
                        .filter(before -> before.liveness() != Liveness.LEFT && before.liveness() != Liveness.DIED)
                        .ifPresent(before -> checkTaken(appliedCommand, pool, before, instance));
            }
        }
    }

    private void checkTaken(
            AppliedCommand appliedCommand, PoolSnapshot pool, InstanceSnapshot before, InstanceSnapshot after) {
        boolean proven = appliedCommand
                .processed()
                .map(AppliedCommand.ProcessedCommand::command)
                .filter(Command.CheckIn.class::isInstance)
                .map(Command.CheckIn.class::cast)
                .filter(in -> in.incarnation().equals(after.incarnation())
                        && (in.supersedes().contains(before.incarnation())
                                || before.challengedIncarnations()
                                        .contains(new ChallengedIncarnation(in.incarnation(), in.nonce()))))
                .isPresent();
        require(
                proven,
                pool.name(),
                "incarnation " + after.incarnation() + " replaces  " + after.id() + " from incarnation "
                        + before.incarnation() + " and has not proven itself");
    }
}
