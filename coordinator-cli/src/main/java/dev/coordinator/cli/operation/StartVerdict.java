package dev.coordinator.cli.operation;

import dev.coordinator.cli.command.ExitStatus;
import dev.coordinator.v1.internal.GroupSighting;
import dev.coordinator.v1.internal.GroupSighting.SightedState;

/**
 * What a command has seen of the start of a group.
 *
 * @param last the last look that has succeeded
 * @param text for the operator, without a final full stop
 */
public record StartVerdict(GroupSighting last, ExitStatus status, String text) {

    public SightedState state() {
        return last.state();
    }

    public boolean isSuccess() {
        return status == ExitStatus.OK;
    }
}
