/** Clocks, waits and timers. Internal to Coordinator: applications must not depend on this package. */
@NullMarked
package dev.coordinator.time;

import org.jspecify.annotations.NullMarked;
