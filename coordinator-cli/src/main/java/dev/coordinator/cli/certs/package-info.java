/**
 * Commands that create credentials: certificates and their authority, and access tokens. None connects to a node.
 *
 * <p>The only package that uses the library for creating certificates.
 *
 * <p><b>May import</b> {@code command} and {@code text}.
 */
@NullMarked
package dev.coordinator.cli.certs;

import org.jspecify.annotations.NullMarked;
