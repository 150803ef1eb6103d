/** Programs that the launch scripts of nodes and coordctl run. */
@NullMarked
package dev.coordinator.common.launch;

import org.jspecify.annotations.NullMarked;
