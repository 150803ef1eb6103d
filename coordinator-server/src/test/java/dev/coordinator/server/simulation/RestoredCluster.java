package dev.coordinator.server.simulation;

import dev.coordinator.lease.StateSnapshot;

/**
 * Recovery of a lost cluster, as the invariants see it.
 *
 * @param lost the last state of the lost cluster, which is forgotten
 * @param kept the state that was left: the one after an earlier entry
 * @param begun the first state of the new cluster, recovered from {@code kept}
 * @param keptUpTo the last entry of the lost cluster that {@code kept} contains; 0: none
 * @param unsafe an operator has declared that no old primary is alive
 */
record RestoredCluster(StateSnapshot lost, StateSnapshot kept, StateSnapshot begun, long keptUpTo, boolean unsafe) {}
