/** Start of a node or of coordctl: its class archive, and the files that it needs from Java. */
@NullMarked
package dev.coordinator.common.launch;

import org.jspecify.annotations.NullMarked;
