/** Errors of the API as gRPC statuses, for nodes and agents. */
@NullMarked
package dev.coordinator.gateway.errors;

import org.jspecify.annotations.NullMarked;
