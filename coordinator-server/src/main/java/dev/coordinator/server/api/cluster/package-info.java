/**
 * The nodes in the API: their status, health and recent activity, and operations that add, remove, drain or upgrade
 * them.
 */
@NullMarked
package dev.coordinator.server.api.cluster;

import org.jspecify.annotations.NullMarked;
