/** What {@code coordctl} and a node share about a backup: its framing, its checks, and the id of its restore. */
@NullMarked
package dev.coordinator.common.backup;

import org.jspecify.annotations.NullMarked;
