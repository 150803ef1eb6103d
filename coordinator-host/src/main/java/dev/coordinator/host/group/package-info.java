/**
 * Availability of a group: when it starts, when it has failed, when its host gives way, and what the host reports. That it stops
 * in time is up to the guard, which depends on nothing here.
 */
@NullMarked
package dev.coordinator.host.group;

import org.jspecify.annotations.NullMarked;
