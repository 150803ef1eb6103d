/**
 * Configuration of a node: read from a file, the environment and options into records, and checked before anything
 * starts.
 *
 * <p>An unknown key is an error with its line. All errors are reported, not only the first. That is why our own code
 * maps the parsed YAML to records: Jackson stops at the first error, and SmallRye Config doesn't know the lines.
 *
 * <p><b>May import</b> {@code cluster} and {@code lease}.
 */
@NullMarked
package dev.coordinator.server.config;

import org.jspecify.annotations.NullMarked;
