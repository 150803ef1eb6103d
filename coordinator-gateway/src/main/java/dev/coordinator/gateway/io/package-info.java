/** File operations that survive a power cut, for nodes and coordctl. */
@NullMarked
package dev.coordinator.gateway.io;

import org.jspecify.annotations.NullMarked;
