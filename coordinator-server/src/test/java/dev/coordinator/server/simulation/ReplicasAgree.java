package dev.coordinator.server.simulation;

import dev.coordinator.lease.Change;
import dev.coordinator.lease.CommandResult;
import java.util.List;

/**
 * S8: each node gets the same result for each entry as the reference log, however it batches entries and wherever it
 * started.
 */
final class ReplicasAgree implements Rule {

    /** A node has applied an entry. */
    void checkOutcome(
            String node, long index, List<CommandResult> commandResults, List<Change> changes, Committed known) {
        if (!known.changes().equals(changes) || !known.commandResults().equals(commandResults)) {
            throw broken(node + " has for entry " + index + " " + commandResults + " " + changes + " and not "
                    + known.commandResults() + " " + known.changes());
        }
    }

    /** A node announces some changes of an entry. */
    void checkAnnounced(String node, long index, List<Change> some, List<Change> known) {
        if (!known.containsAll(some)) {
            throw broken(node + " announces for entry " + index + " " + some + " which are not all in " + known);
        }
    }
}
