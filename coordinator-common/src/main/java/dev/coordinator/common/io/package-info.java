/** File operations that survive a power cut, for nodes and coordctl. */
@NullMarked
package dev.coordinator.common.io;

import org.jspecify.annotations.NullMarked;
