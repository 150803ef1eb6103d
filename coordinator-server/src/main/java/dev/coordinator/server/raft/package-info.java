/**
 * The Raft group: the node, its state machine, its storage and snapshots. Nodes connect by {@code raft.transport}.
 *
 * <p>Implements the log that {@code replication} uses. Only this package knows the JRaft library.
 *
 * <p><b>May import</b> {@code membership}, {@code link}, {@code replication}, {@code tls}, {@code cluster}, {@code lease} and
 * {@code common}.
 *
 * <p><b>Invariants</b>
 * <ul>
 *   <li>every proposal names the term it belongs to;
 *   <li>one voter joins or leaves at a time;
 *   <li>a node that cannot write, or doubts what it has read, stops.
 * </ul>
 */
@NullMarked
package dev.coordinator.server.raft;

import org.jspecify.annotations.NullMarked;
