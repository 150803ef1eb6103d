package dev.coordinator.command;

import dev.coordinator.common.work.GroupSighting.SightedState;

/**
 * What a command has seen of the start of a group.
 *
 * @param state at the last look that has succeeded
 * @param text for the operator, without a final full stop
 */
public record StartVerdict(SightedState state, ExitStatus status, String text) {

    public boolean isSuccess() {
        return status == ExitStatus.OK;
    }
}
