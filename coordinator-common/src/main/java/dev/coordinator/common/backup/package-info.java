/** Checks of a backup, which {@code coordctl} makes when it verifies one, and a node when it restores one. */
@NullMarked
package dev.coordinator.common.backup;

import org.jspecify.annotations.NullMarked;
