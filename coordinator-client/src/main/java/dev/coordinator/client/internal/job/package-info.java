/**
 * Runs of scheduled jobs in a membership. {@link dev.coordinator.client.internal.job.JobScheduler} plans and runs methods.
 * {@link dev.coordinator.client.internal.job.JobRunner} keeps the record of a job that its caller runs, such as a program of
 * {@code coordctl}. This package is not part of the API, and may change in any release.
 */
@NullMarked
package dev.coordinator.client.internal.job;

import org.jspecify.annotations.NullMarked;
