/**
 * Notifications of systemd: those that {@code coordctl run} sends as the main process of a unit, and those of its program.
 */
@NullMarked
package dev.coordinator.host.notify;

import org.jspecify.annotations.NullMarked;
