/**
 * Adapter in the agent for programs that were written for the check-in API of the Cycle platform.
 *
 * <p>A request passes {@code CycleServer}, {@code CycleConnection} and {@code CycleApi}. {@code CycleInstance} is the
 * client of the cluster for one program, and has every rule that "at most one" depends on; decision 0051 gives the
 * reasoning. Each request has a thread of its own, which may block.
 */
@NullMarked
package dev.coordinator.host.cycle;

import org.jspecify.annotations.NullMarked;
