/** Changes that an operator makes to a pool, such as a switchover, a pause or a new value of a checkpoint. */
@NullMarked
package dev.coordinator.server.api.operation;

import org.jspecify.annotations.NullMarked;
