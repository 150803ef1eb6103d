/**
 * The state directory. Its locks and records prove that an earlier incarnation is dead, with all processes that it started.
 */
@NullMarked
package dev.coordinator.host.state;

import org.jspecify.annotations.NullMarked;
