package dev.coordinator.host.service;

import java.util.Collection;
import java.util.List;

/**
 * What systemd or the engine says about a member.
 *
 * @param hasEnded whether it doesn't run, and won't be restarted
 * @param isReady whether it has completed its start, and still runs
 * @param isBetweenRuns whether a run has ended with success, and it waits for its restart. It needs no process then
 * @param detail how it has ended, for people
 * @param partsDown a clause for each part that doesn't work, such as a container of a project. They are only reported:
 *     a verdict needs {@code runs}
 * @param runs of its services and containers
 */
public record ServiceState(
        boolean hasEnded,
        boolean isReady,
        boolean isBetweenRuns,
        String detail,
        List<String> partsDown,
        List<PartRuns> runs) {

    public ServiceState {
        partsDown = List.copyOf(partsDown);
        runs = List.copyOf(runs);
    }

    ServiceState with(List<String> partsDown, List<PartRuns> runs) {
        return new ServiceState(hasEnded, isReady, isBetweenRuns, detail, partsDown, runs);
    }

    /** Applies the values of {@code --accept}. */
    public ServiceState declaredBy(Collection<String> accepted) {
        return with(
                partsDown, runs.stream().map(part -> part.declaredBy(accepted)).toList());
    }
}
