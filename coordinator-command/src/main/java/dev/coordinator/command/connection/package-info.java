/**
 * Client of a cluster that uses any node that responds.
 *
 * <p>A read is tried at every endpoint in turn. A change is only repeated while it is certain that it was not executed,
 * or if it is safe to repeat.
 *
 * <p><b>May import</b> gRPC and the client library, and nothing else of this program.
 */
@NullMarked
package dev.coordinator.command.connection;

import org.jspecify.annotations.NullMarked;
