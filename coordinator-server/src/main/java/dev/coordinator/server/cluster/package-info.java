/**
 * Nodes of the cluster: their names, addresses and states while they join or leave.
 *
 * <p>Contains only values. The roster is replicated next to the state of the pools, which do not depend on nodes. It is
 * the target that operators request; the voters themselves are part of the configuration of the Raft library.
 *
 * <p><b>May import</b> {@code lease}.
 *
 * <p><b>Invariants</b>
 * <ul>
 *   <li>at most one node joins or leaves at a time;
 *   <li>no two nodes share an address;
 *   <li>a roster is only replaced as a whole, by its direct successor;
 *   <li>the history of requests is stored with it, and no rule depends on it.
 * </ul>
 */
@NullMarked
package dev.coordinator.server.cluster;

import org.jspecify.annotations.NullMarked;
