package dev.coordinator.lease;

/** Replaced incarnation of an instance, and its last applied sequence number. */
public record ReplacedIncarnation(IncarnationId incarnation, long lastSeq) {}
