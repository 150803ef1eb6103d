/** Scenarios of the lease as text files: parsed, run, and compared or rewritten. */
@NullMarked
package dev.coordinator.lease.scenario;

import org.jspecify.annotations.NullMarked;
