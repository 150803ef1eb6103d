/**
 * Readers of the text that users write: its encoding, and PEM. Nodes, {@code coordctl} and the Java client share them.
 * They are not part of the API, and may change in any release.
 */
@NullMarked
package dev.coordinator.text.internal;

import org.jspecify.annotations.NullMarked;
