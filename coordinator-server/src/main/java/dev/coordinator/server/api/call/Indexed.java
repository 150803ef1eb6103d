package dev.coordinator.server.api.call;

/**
 * Result of a read or of a command.
 *
 * @param logIndex the last entry that it reflects
 */
public record Indexed<T>(long logIndex, T value) {}
