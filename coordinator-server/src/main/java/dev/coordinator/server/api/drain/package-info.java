/** The plan of the drain of a host, which {@code coordctl drain} and the console both carry out. */
@NullMarked
package dev.coordinator.server.api.drain;

import org.jspecify.annotations.NullMarked;
