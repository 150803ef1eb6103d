package dev.coordinator.lease;

/** Incarnation that must prove that it is alive, and the nonce that it has to echo. */
public record ChallengedIncarnation(IncarnationId incarnation, long nonce) {}
