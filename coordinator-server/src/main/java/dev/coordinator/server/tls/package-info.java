/**
 * TLS: certificates, keys and trusted authorities of the listeners, reloaded when their files change.
 *
 * <p><b>May import</b> {@code config} and {@code cluster}.
 *
 * <p><b>Invariants</b>
 * <ul>
 *   <li>no version below TLS 1.3 is accepted;
 *   <li>unusable files never replace working material;
 *   <li>no key leaves this package, not even in a message.
 * </ul>
 */
@NullMarked
package dev.coordinator.server.tls;

import org.jspecify.annotations.NullMarked;
