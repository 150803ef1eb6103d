/** The call by which {@code coordctl setup --push} changes a node's access rules and certificates. */
@NullMarked
package dev.coordinator.server.api.setup;

import org.jspecify.annotations.NullMarked;
