package dev.coordinator.host.cycle;

/**
 * Instance that a program acts as.
 *
 * @param hostname by which the program finds its id in the list of instances
 */
public record CycleIdentity(String pool, String instanceId, String hostname) {}
