package dev.coordinator.host.group;

/**
 * What an inspection has found against the next start.
 *
 * @param isCertain whether the start would be refused for it
 */
record StartObstacle(String text, boolean isCertain) {}
