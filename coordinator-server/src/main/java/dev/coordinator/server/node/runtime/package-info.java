/**
 * The running node: {@code CoordinatorNode} connects all parts, and {@code NodeRunner} keeps them running until a
 * signal or a failure stops the process.
 *
 * <p><b>May import</b> everything of ours except {@code setup} and the entry points.
 */
@NullMarked
package dev.coordinator.server.node.runtime;

import org.jspecify.annotations.NullMarked;
