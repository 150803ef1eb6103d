/**
 * The status of scheduled jobs. {@link dev.coordinator.server.api.jobstatus.JobStatus} joins a job's checkpoints, labels
 * and reports; {@link dev.coordinator.server.api.jobstatus.JobMessages} converts reports and requests to messages.
 */
@NullMarked
package dev.coordinator.server.api.jobstatus;

import org.jspecify.annotations.NullMarked;
