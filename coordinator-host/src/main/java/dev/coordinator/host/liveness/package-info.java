/**
 * Checks of whether a running program or service still works, and the health command of an instance.
 */
@NullMarked
package dev.coordinator.host.liveness;

import org.jspecify.annotations.NullMarked;
