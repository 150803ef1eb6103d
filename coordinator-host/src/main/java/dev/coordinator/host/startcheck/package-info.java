/**
 * Checks of whether this host could start a program, and what an instance reports about that.
 */
@NullMarked
package dev.coordinator.host.startcheck;

import org.jspecify.annotations.NullMarked;
