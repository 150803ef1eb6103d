/**
 * {@code coordctl agent}: serves the API on its host, and forwards requests to the cluster.
 *
 * <p>Check-ins of all instances share one session. All other calls, and calls with a credential of the caller, are
 * forwarded unchanged. The agent caches no responses, and never repeats a request whose outcome is unknown.
 *
 * <p>Its only request of its own is the report that a watched process has exited: see {@code ProcessWatches}.
 *
 * <p>State that callers share is confined to one event loop.
 */
@NullMarked
package dev.coordinator.host.agent;

import org.jspecify.annotations.NullMarked;
