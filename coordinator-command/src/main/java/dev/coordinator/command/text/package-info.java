/**
 * Text output and input: durations, times, tables, colours.
 *
 * <p>All text from a server must pass through {@link dev.coordinator.command.text.SanitizedText} before it is printed on a
 * terminal.
 *
 * <p><b>May import</b> the public API's classes and nothing else of this program.
 */
@NullMarked
package dev.coordinator.command.text;

import org.jspecify.annotations.NullMarked;
