package dev.coordinator.host.group;

/**
 * Part of a group for which its host gives way.
 *
 * @param reason in our own words, because all readers of the pool see it
 */
record FailingMember(String name, String reason) {}
