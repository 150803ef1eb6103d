/** Comparison of one application with and without the starter. */
@NullMarked
package dev.coordinator.comparison;

import org.jspecify.annotations.NullMarked;
