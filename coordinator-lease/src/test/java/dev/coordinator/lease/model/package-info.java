/**
 * Checks of the formal model by TLC. The model is in {@code docs/model}, in TLA+.
 *
 * <p>Each check has its own process, because TLC keeps its state in static fields. No file and no process remains,
 * whatever a test does.
 */
@NullMarked
package dev.coordinator.lease.model;

import org.jspecify.annotations.NullMarked;
