package dev.coordinator.spring;

import dev.coordinator.client.Epoch;

/**
 * Event of the application context: this instance is now primary.
 *
 * @param epoch the new epoch, whose number is the fencing token for everything that the application writes
 */
public record LeaseGrantedEvent(Epoch epoch) {}
