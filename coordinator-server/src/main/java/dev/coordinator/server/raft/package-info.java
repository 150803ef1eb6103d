/**
 * The Raft group: the node, its state machine, its storage and snapshots, and the transport between nodes.
 *
 * <p>Implements the log that {@code replication} uses. Only this package knows the JRaft library.
 *
 * <p><b>May import</b> {@code membership}, {@code replication}, {@code tls}, {@code cluster}, {@code lease} and the
 * gateway's package {@code net}.
 *
 * <p><b>Invariants</b>
 * <ul>
 *   <li>requests of a peer are processed only after its certificate has shown that it is a node;
 *   <li>every proposal names the term it belongs to;
 *   <li>one voter joins or leaves at a time;
 *   <li>a node that cannot write, or doubts what it has read, stops.
 * </ul>
 */
@NullMarked
package dev.coordinator.server.raft;

import org.jspecify.annotations.NullMarked;
