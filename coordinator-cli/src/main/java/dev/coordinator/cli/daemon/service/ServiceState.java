package dev.coordinator.cli.daemon.service;

import java.util.List;

/**
 * What systemd or the engine says about a member.
 *
 * @param hasEnded whether it doesn't run, and won't be restarted
 * @param isReady whether it has completed its start, and still runs
 * @param isBetweenRuns whether a run has ended with success, and it waits for its restart. It needs no process then
 * @param restarts counts the automatic restarts after a crash
 * @param detail how it has ended, for people
 * @param partsDown a clause for each part that doesn't work, such as a container of a project. They are only reported
 */
public record ServiceState(
        boolean hasEnded, boolean isReady, boolean isBetweenRuns, int restarts, String detail, List<String> partsDown) {

    public ServiceState {
        partsDown = List.copyOf(partsDown);
    }

    public ServiceState(boolean hasEnded, boolean isReady, int restarts, String detail, List<String> partsDown) {
        this(hasEnded, isReady, false, restarts, detail, partsDown);
    }

    public ServiceState(boolean hasEnded, boolean isReady, int restarts, String detail) {
        this(hasEnded, isReady, restarts, detail, List.of());
    }
}
