/**
 * Commands that create credentials: certificates and their authority, and access tokens. Only {@code setup --push}
 * connects to nodes.
 *
 * <p>The only package that uses the library for creating certificates.
 *
 * <p><b>May import</b> {@code backup}, {@code command}, {@code connection} and {@code text}.
 */
@NullMarked
package dev.coordinator.cli.certs;

import org.jspecify.annotations.NullMarked;
