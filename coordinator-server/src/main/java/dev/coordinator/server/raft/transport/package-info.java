/**
 * Connections between nodes: their frames, their TLS, and the requests that they carry.
 *
 * <p><b>May import</b> what {@code raft} may, but not {@code raft} itself.
 *
 * <p><b>Invariant</b>: requests of a peer are processed only after its certificate has shown that it is a node.
 */
@NullMarked
package dev.coordinator.server.raft.transport;

import org.jspecify.annotations.NullMarked;
