/**
 * {@code coordctl install} and {@code uninstall}: set up a service, a container, a program, a crontab or the agent as a unit
 * of systemd. Each first plans its steps from the facts of the host, and then carries them out.
 */
@NullMarked
package dev.coordinator.host.install;

import org.jspecify.annotations.NullMarked;
