package dev.coordinator.client;

/**
 * Process that has replaced an earlier process with the same instance id. After an eviction, this describes the evicted
 * process itself, until another one joins.
 *
 * @param incarnation the number of its {@link Incarnation}; 0 if unknown
 * @param address the address that the process has reported; may be empty
 */
public record Successor(long incarnation, String address) {}
