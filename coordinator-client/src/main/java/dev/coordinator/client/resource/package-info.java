/**
 * Verification of signed fencing tokens, for the resource that a primary writes to. It needs no request to a node for
 * each token.
 *
 * <p>Uses no other package of this library, and only Gson besides the JDK. For other languages, any JOSE library works:
 * see {@code docs/guide/fencing.md}.
 */
@NullMarked
package dev.coordinator.client.resource;

import org.jspecify.annotations.NullMarked;
