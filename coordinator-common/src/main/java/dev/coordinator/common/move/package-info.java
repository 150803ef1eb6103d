/** The rules by which a command moves the primary of a pool. Nodes plan drains with them, and {@code coordctl} a rebalance. */
@NullMarked
package dev.coordinator.common.move;

import org.jspecify.annotations.NullMarked;
