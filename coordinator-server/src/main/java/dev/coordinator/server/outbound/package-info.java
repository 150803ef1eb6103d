/**
 * HTTP requests from a node to other services: to receivers of webhooks, and to issuers of tokens.
 *
 * <p>The JDK's HTTP client tries only the first address of a name. {@link
 * dev.coordinator.server.outbound.OutboundClient} tries all of them, on threads that its owner provides.
 *
 * <p><b>May import</b> no other package of the server. No message contains a path, a query or a header's value, because
 * they may be secret.
 */
@NullMarked
package dev.coordinator.server.outbound;

import org.jspecify.annotations.NullMarked;
