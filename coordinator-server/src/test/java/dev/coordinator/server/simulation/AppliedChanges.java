package dev.coordinator.server.simulation;

import dev.coordinator.lease.Change;
import java.util.List;

/** Changes that a node applied. */
record AppliedChanges(SimulatedNode by, List<Change> changes) {}
