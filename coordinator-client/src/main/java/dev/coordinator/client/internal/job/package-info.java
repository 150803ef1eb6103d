/**
 * Runs of scheduled jobs in a membership. {@link dev.coordinator.client.internal.job.JobRunner} commits the decisions of
 * {@link dev.coordinator.job.internal.JobPlanner} to a checkpoint. The Spring starter and {@code coordctl run} share this
 * package. It is not part of the API, and may change in any release.
 */
@NullMarked
package dev.coordinator.client.internal.job;

import org.jspecify.annotations.NullMarked;
