package dev.coordinator.server.simulation;

import dev.coordinator.lease.Command;
import dev.coordinator.lease.CommandResult;

/** S4: a decision is committed and applied before it is answered, and the response equals the result in the log. */
final class AnsweredDecisionsAreCommitted implements Rule {

    private final ReferenceLog referenceLog;

    AnsweredDecisionsAreCommitted(ReferenceLog referenceLog) {
        this.referenceLog = referenceLog;
    }

    /** A command is answered with the result of that entry. */
    void check(long index, Command command, CommandResult commandResult) {
        String pool = EventDescription.pool(command, referenceLog.latest());
        if (index < 1 || index > referenceLog.size()) {
            throw broken(pool, "answered before it was committed: " + command);
        }
        Committed entry = referenceLog.at(index);
        for (int i = 0; i < entry.commandResults().size(); i++) {
            if (entry.commandResults().get(i).equals(commandResult)
                    && entry.logEntry().commands().get(i).equals(command)) {
                return;
            }
        }
        throw broken(pool, "entry " + index + " does not contain " + command + " answered " + commandResult);
    }
}
