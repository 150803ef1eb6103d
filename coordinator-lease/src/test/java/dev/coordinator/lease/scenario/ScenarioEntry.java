package dev.coordinator.lease.scenario;

import dev.coordinator.lease.Command;
import dev.coordinator.lease.LeaseStateMachine.EntryTimestamp;
import java.util.List;

/** Log entry made by a step of a scenario. */
public record ScenarioEntry(EntryTimestamp entryTimestamp, List<Command> commands) {

    public ScenarioEntry {
        commands = List.copyOf(commands);
    }
}
