/** Test code that several modules share. */
@NullMarked
package dev.coordinator.testing;

import org.jspecify.annotations.NullMarked;
