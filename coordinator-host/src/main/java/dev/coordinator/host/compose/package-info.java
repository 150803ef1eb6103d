/** A project of Docker Compose as a member of a group: its gate, its containers, and how it is started and observed. */
@NullMarked
package dev.coordinator.host.compose;

import org.jspecify.annotations.NullMarked;
