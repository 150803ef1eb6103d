/**
 * The rules of scheduled jobs, without a clock, thread or I/O. Nodes, the Java client, the Spring starter and {@code
 * coordctl} share them. They are not part of the API, and may change in any release.
 *
 * <p>{@link dev.coordinator.job.internal.JobSchedule} has the due times of a job, and {@link
 * dev.coordinator.job.internal.JobRecord} what has become of them; see {@code docs/reference/job-records.md}. From both,
 * {@link dev.coordinator.job.internal.JobPlanner} decides what happens next.
 *
 * <p>Any client can write any text into a checkpoint or a label, so no reader of these throws. Times are seconds since 1970,
 * by the wall clock.
 */
@NullMarked
package dev.coordinator.job.internal;

import org.jspecify.annotations.NullMarked;
