/**
 * Runs of scheduled jobs in a membership. {@link dev.coordinator.client.internal.job.JobScheduler} plans them, and runs methods.
 * {@code coordctl} runs its programs as a {@link dev.coordinator.client.internal.job.ProgramRun}. This package is not part of the
 * API, and may change in any release.
 */
@NullMarked
package dev.coordinator.client.internal.job;

import org.jspecify.annotations.NullMarked;
