/** Changes that an operator makes to one pool or to all, such as a switchover, a pause or a preferred site. */
@NullMarked
package dev.coordinator.server.api.operation;

import org.jspecify.annotations.NullMarked;
