package dev.coordinator.server.simulation;

import dev.coordinator.lease.CommandResult;
import java.util.HashMap;
import java.util.Map;

/**
 * A handle and a nonce belong to one process of one instance for ever, whatever is lost. No handle is valid in another
 * cluster: after a recovery, every instance sends a full check-in.
 */
final class HandlesAndNoncesAreUnique implements LogInvariant {

    private final Map<Long, HandleOwner> handles = new HashMap<>();
    private final Map<Long, AppliedCommand.InstanceIncarnation> nonces = new HashMap<>();
    private int cluster;

    private record HandleOwner(AppliedCommand.InstanceIncarnation to, int cluster) {}

    @Override
    public void recovered(RestoredCluster restored) {
        cluster++;
    }

    @Override
    public void check(AppliedCommand appliedCommand) {
        appliedCommand
                .checkInResult()
                .ifPresent(checkInResult ->
                        check(appliedCommand.sender().orElseThrow().instanceIncarnation(), checkInResult));
    }

    private void check(AppliedCommand.InstanceIncarnation incarnation, CommandResult.CheckInResult checkInResult) {
        if (!checkInResult.renewalHandle().isNone()) {
            HandleOwner owner = new HandleOwner(incarnation, cluster);
            HandleOwner before =
                    handles.putIfAbsent(checkInResult.renewalHandle().number(), owner);
            require(
                    before == null || before.equals(owner),
                    incarnation.pool(),
                    () -> "handle " + checkInResult.renewalHandle().number() + " belongs to " + owner
                            + ", and belonged to " + before);
        }
        if (checkInResult.nonce() != 0) {
            AppliedCommand.InstanceIncarnation before = nonces.putIfAbsent(checkInResult.nonce(), incarnation);
            require(
                    before == null || before.equals(incarnation),
                    incarnation.pool(),
                    () -> "nonce " + checkInResult.nonce() + " is issued to " + incarnation + ", and was to " + before);
        }
    }
}
