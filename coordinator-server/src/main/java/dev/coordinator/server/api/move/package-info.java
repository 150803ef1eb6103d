/**
 * Moves of many primaries: a drain, the move into a site, and a rebalance. A {@code MoveGoal} says what each pool needs
 * next. A {@code MoveRun} plans with it, and gives each pool to a {@code PoolMover}.
 */
@NullMarked
package dev.coordinator.server.api.move;

import org.jspecify.annotations.NullMarked;
