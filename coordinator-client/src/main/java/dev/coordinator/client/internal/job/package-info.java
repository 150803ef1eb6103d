/**
 * Scheduled jobs whose runs are recorded in a checkpoint; see {@code docs/guide/jobs.md}. The Spring starter and {@code
 * coordctl run} share this package. It is not part of the API, and may change in any release.
 *
 * <p>{@link dev.coordinator.client.internal.job.JobPlanner} decides, without clock or I/O, and {@link
 * dev.coordinator.client.internal.job.JobRunner} commits its decisions. Times are seconds since 1970, by the wall clock.
 */
@NullMarked
package dev.coordinator.client.internal.job;

import org.jspecify.annotations.NullMarked;
