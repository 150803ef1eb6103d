/**
 * Checks of whether this host could start a program, and what an instance reports about that.
 */
@NullMarked
package dev.coordinator.cli.daemon.startcheck;

import org.jspecify.annotations.NullMarked;
