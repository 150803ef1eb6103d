/** Pools, instances and their changes as messages of the API, for responses and webhooks. */
@NullMarked
package dev.coordinator.server.api.message;

import org.jspecify.annotations.NullMarked;
