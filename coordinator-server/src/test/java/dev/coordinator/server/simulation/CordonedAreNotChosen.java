package dev.coordinator.server.simulation;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.ClusterTime;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.InstanceId;
import dev.coordinator.lease.Operation;
import dev.coordinator.lease.PoolName;
import java.util.HashMap;
import java.util.Map;

/** A cordoned instance is neither designated nor granted the lease until the cordon ends. */
final class CordonedAreNotChosen implements LogInvariant {

    private final Map<Member, Long> cordonedUntil = new HashMap<>();

    private record Member(PoolName pool, InstanceId instance) {}

    @Override
    public void check(AppliedCommand appliedCommand) {
        appliedCommand
                .processed()
                .filter(processed -> processed.commandResult() instanceof CommandResult.OperationAccepted)
                .map(AppliedCommand.ProcessedCommand::command)
                .map(Command.Operate.class::cast)
                .ifPresent(operate -> remember(appliedCommand.now(), operate));
        for (Change change : appliedCommand.changes()) {
            if (change.kind() == ChangeKind.DESIGNATED || change.kind() == ChangeKind.GRANTED) {
                Member chosen = new Member(change.pool(), change.to().orElseThrow());
                boolean remembered = AppliedCommand.instance(appliedCommand.before(), change.pool(), chosen.instance)
                        .isPresent();
                require(
                        !remembered
                                || cordonedUntil.getOrDefault(chosen, 0L)
                                        <= appliedCommand.now().millis(),
                        change.pool(),
                        chosen.instance + " is cordoned and is " + change.kind());
            }
        }
        cordonedUntil
                .keySet()
                .removeIf(member -> AppliedCommand.instance(appliedCommand.after(), member.pool, member.instance)
                        .isEmpty());
    }

    private void remember(ClusterTime now, Command.Operate operate) {
        if (operate.operation() instanceof Operation.Cordon cordon) {
            long until = cordon.forMillis().isPresent()
                    ? now.millis() + cordon.forMillis().getAsLong()
                    : Long.MAX_VALUE;
            cordonedUntil.put(new Member(operate.pool(), cordon.instance()), until);
        } else if (operate.operation() instanceof Operation.Uncordon uncordon) {
            cordonedUntil.remove(new Member(operate.pool(), uncordon.instance()));
        }
    }
}
