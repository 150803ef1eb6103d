/**
 * Links between the nodes: their measurement, the election timeout that follows from it, and whether a quorum would
 * survive a loss. It has no clock, thread or network; {@code PeerStatusTracker} sends the requests.
 *
 * <p><b>May import</b> {@code cluster}.
 */
@NullMarked
package dev.coordinator.server.link;

import org.jspecify.annotations.NullMarked;
