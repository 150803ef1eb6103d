package dev.coordinator.lease;

/**
 * Instance id that two incarnations use at the same time: the replaced one continued to check in.
 *
 * @param owner the current incarnation
 * @param other the replaced incarnation, which is still running
 */
public record DuplicateId(IncarnationInfo owner, IncarnationInfo other, long wallMillis) {}
