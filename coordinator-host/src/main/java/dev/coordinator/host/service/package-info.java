/**
 * A systemd service or a container as the work of a primary: its gate, whether it can be made safe, and how it is started
 * and observed. The guard stops it.
 */
@NullMarked
package dev.coordinator.host.service;

import org.jspecify.annotations.NullMarked;
