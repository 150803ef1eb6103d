/**
 * Authentication and authorization of callers, by one access file that is reloaded when it changes.
 *
 * <p>{@link dev.coordinator.server.auth.AccessControl} turns the credentials of a caller (a token, the names of a
 * certificate, a local socket) into an {@link dev.coordinator.server.auth.Authentication}, which decides about each
 * request by the current {@code AccessPolicy}.
 *
 * <p><b>May import</b> {@code config}, for strict YAML files that are reloaded, and {@code outbound}, for key
 * sets. Only this package uses the library for signed tokens.
 *
 * <p><b>Guarantees</b>
 * <ul>
 *   <li>what is not granted is denied;
 *   <li>an invalid file never replaces the rules in force;
 *   <li>requests are judged by the rules in force, not by those at the time of authentication;
 *   <li>no token leaves this package, not even in a message.
 * </ul>
 */
@NullMarked
package dev.coordinator.server.auth;

import org.jspecify.annotations.NullMarked;
