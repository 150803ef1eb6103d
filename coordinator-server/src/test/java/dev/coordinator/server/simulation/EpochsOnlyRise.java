package dev.coordinator.server.simulation;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.Change.ChangeKind;

/**
 * S2: each granted epoch is above all earlier ones, also above those of the clusters from which this one was recovered,
 * and the state has the highest.
 */
final class EpochsOnlyRise implements LogInvariant {

    private long highest;

    @Override
    public void recovered(RestoredCluster restored) {
        long lastEpoch = restored.begun().lastEpoch();
        if (lastEpoch < highest) {
            throw broken("a recovery continues after epoch " + lastEpoch + ", and " + highest + " was granted");
        }
        highest = lastEpoch;
    }

    @Override
    public void check(AppliedCommand appliedCommand) {
        for (Change change : appliedCommand.changes()) {
            if (change.kind() == ChangeKind.GRANTED) {
                require(
                        change.epoch() > highest,
                        change.pool(),
                        "epoch " + change.epoch() + " is granted after " + highest);
                highest = change.epoch();
            }
        }
        if (appliedCommand.after().lastEpoch() != highest) {
            throw broken("the last epoch is " + appliedCommand.after().lastEpoch() + ", not " + highest);
        }
    }
}
