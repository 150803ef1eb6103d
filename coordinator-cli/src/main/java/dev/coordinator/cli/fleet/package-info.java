/**
 * Commands for many pools at once: drain, rebalance, site, apply and export.
 *
 * <p>A node carries out the first three. None keeps state: a repeated run reads the pools again, and does what remains.
 *
 * <p><b>May import</b> {@code command}, {@code connection}, {@code text} and {@code pool}.
 */
@NullMarked
package dev.coordinator.cli.fleet;

import org.jspecify.annotations.NullMarked;
