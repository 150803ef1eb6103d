package dev.coordinator.spring;

import dev.coordinator.client.Epoch;
import dev.coordinator.client.StandbyReason;

/**
 * Event of the application context: this instance must stop its work as primary. If the lease is handed over, it is
 * released after all listeners have returned. If one throws, it expires instead. The event follows a
 * {@link LeaseGrantedEvent}.
 *
 * @param epoch the epoch that ends
 * @param reason why the work must stop, and whether the lease is still held meanwhile
 */
public record LeaseLostEvent(Epoch epoch, StandbyReason reason) {}
