/** What instances have reported about their work, in the form of the API. */
@NullMarked
package dev.coordinator.server.api.work;

import org.jspecify.annotations.NullMarked;
