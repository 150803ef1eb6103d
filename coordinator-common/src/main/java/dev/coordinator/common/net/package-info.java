/**
 * Network listeners: TCP ports and Unix domain sockets, the event loops that serve them, and quotas for connections and
 * memory.
 */
@NullMarked
package dev.coordinator.common.net;

import org.jspecify.annotations.NullMarked;
