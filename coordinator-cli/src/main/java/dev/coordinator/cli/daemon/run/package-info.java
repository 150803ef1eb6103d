/**
 * {@code coordctl run}: runs a program, which needs no integration, only while this instance is primary.
 *
 * <p>Invariants: All work of the program is gone before the local lease ends. {@link
 * dev.coordinator.cli.daemon.run.Supervisor} ensures this, and a {@link dev.coordinator.cli.daemon.run.ProgramGuard} in case coordctl is stopped or killed. An
 * earlier incarnation is reported as dead only when no process that it started is alive: {@link
 * dev.coordinator.cli.daemon.run.StateDirectory}.
 *
 * <p><b>May import</b> {@code join}, {@code command}, {@code connection}, {@code text} and the client library.
 */
@NullMarked
package dev.coordinator.cli.daemon.run;

import org.jspecify.annotations.NullMarked;
