/**
 * The rules by which a command moves the primary of a pool, and judges the result.
 * Nodes plan with them. So does {@code coordctl} for {@code
 * rebalance}. They are not part of the API, and may change in any release.
 */
@NullMarked
package dev.coordinator.v1.internal;

import org.jspecify.annotations.NullMarked;
