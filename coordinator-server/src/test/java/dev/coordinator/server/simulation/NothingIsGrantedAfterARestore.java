package dev.coordinator.server.simulation;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeKind;
import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;
import dev.coordinator.lease.Operation;
import dev.coordinator.lease.PoolName;
import java.util.HashSet;
import java.util.Set;

/**
 * After a recovery, no instance of any pool, new pools included, is designated or granted a lease until the longest
 * possible lease has ended. Only an operator's {@code unsafe-now} is exempt.
 */
final class NothingIsGrantedAfterARestore implements LogInvariant {

    private final Set<PoolName> freed = new HashSet<>();
    private long quietUntilMillis;

    @Override
    public void recovered(RestoredCluster restored) {
        freed.clear();
        long longestLeaseMillis = restored.kept().policy().ttlCap().confirmedMillis();
        quietUntilMillis = restored.unsafe() ? 0 : restored.begun().time().millis() + longestLeaseMillis;
    }

    @Override
    public void check(AppliedCommand appliedCommand) {
        if (appliedCommand.now().millis() >= quietUntilMillis) {
            return;
        }
        appliedCommand
                .processed()
                .filter(NothingIsGrantedAfterARestore::isUnsafeNow)
                .ifPresent(processed -> freed.add(((Command.Operate) processed.command()).pool()));
        for (Change change : appliedCommand.changes()) {
            if (change.kind() == ChangeKind.POOL_CREATED) {
                freed.remove(change.pool());
            } else if (change.kind() == ChangeKind.DESIGNATED || change.kind() == ChangeKind.GRANTED) {
                require(
                        freed.contains(change.pool()),
                        change.pool(),
                        change.to().orElseThrow() + " is " + change.kind()
                                + " though a lease from before the recovery may " + "still be valid until "
                                + quietUntilMillis + "ms");
            }
        }
    }

    static boolean isUnsafeNow(AppliedCommand.ProcessedCommand processed) {
        return processed.commandResult() instanceof CommandResult.OperationAccepted
                && processed.command() instanceof Command.Operate operate
                && operate.operation() instanceof Operation.Failover failover
                && failover.unsafeNow();
    }
}
