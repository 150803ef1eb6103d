/** Events of all pools: derived from their histories, filtered, and grouped by their cause. */
@NullMarked
package dev.coordinator.server.api.event;

import org.jspecify.annotations.NullMarked;
