package dev.coordinator.server.simulation;

import dev.coordinator.lease.Command;
import dev.coordinator.lease.IncarnationId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** State file of an instance, which survives restarts and is locked: the processes since the last answered check-in. */
final class StateFile {

    private final List<IncarnationId> incarnations = new ArrayList<>();
    private Optional<SimulatedClient> owner = Optional.empty();

    /** The lock is free once its owner is dead. */
    boolean lock(SimulatedClient simulatedClient) {
        if (owner.filter(SimulatedClient::isAlive).isPresent()) {
            return false;
        }
        owner = Optional.of(simulatedClient);
        return true;
    }

    void enter(IncarnationId incarnation) {
        incarnations.add(incarnation);
    }

    /** The incarnations that {@code incarnation} replaces, which are certainly dead; empty if there are too many. */
    List<IncarnationId> predecessorsOf(IncarnationId incarnation) {
        List<IncarnationId> others =
                incarnations.stream().filter(each -> !each.equals(incarnation)).toList();
        return others.size() > Command.CheckIn.MAX_SUPERSEDED ? List.of() : others;
    }

    void answered(IncarnationId incarnation) {
        incarnations.clear();
        incarnations.add(incarnation);
    }
}
