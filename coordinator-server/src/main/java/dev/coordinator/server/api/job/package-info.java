/**
 * Scheduled jobs as operators see them: lists, counts, and requests to run, pause or resume one. The cluster runs no
 * job; it reads and writes the pool's checkpoints.
 */
@NullMarked
package dev.coordinator.server.api.job;

import org.jspecify.annotations.NullMarked;
