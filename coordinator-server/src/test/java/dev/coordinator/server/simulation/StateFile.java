package dev.coordinator.server.simulation;

import dev.coordinator.lease.Command;
import dev.coordinator.lease.IncarnationId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** State file of an instance, which survives restarts and is locked: the runs since the last answered check-in. */
final class StateFile {

    private final List<IncarnationId> runs = new ArrayList<>();
    private Optional<SimulatedClient> owner = Optional.empty();

    /** The lock is free once its owner is dead. */
    boolean lock(SimulatedClient simulatedClient) {
        if (owner.filter(SimulatedClient::isAlive).isPresent()) {
            return false;
        }
        owner = Optional.of(simulatedClient);
        return true;
    }

    void enter(IncarnationId run) {
        runs.add(run);
    }

    /** The runs that {@code run} replaces, which are certainly dead; empty if there are too many. */
    List<IncarnationId> predecessorsOf(IncarnationId run) {
        List<IncarnationId> others =
                runs.stream().filter(each -> !each.equals(run)).toList();
        return others.size() > Command.CheckIn.MAX_SUPERSEDED ? List.of() : others;
    }

    void answered(IncarnationId run) {
        runs.clear();
        runs.add(run);
    }
}
