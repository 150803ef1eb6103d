/**
 * Reads of pools: one pool, lists, watches, and the summaries of the console. Requests that visit all pools share the
 * passes of a {@code PagedScanner}.
 */
@NullMarked
package dev.coordinator.server.api.query;

import org.jspecify.annotations.NullMarked;
