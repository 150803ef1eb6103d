/**
 * The format in which scheduled jobs use checkpoints and labels; see {@code docs/reference/job-records.md}. Nodes and the
 * Java client share this reader and writer. It is not part of the API, and may change in any release.
 *
 * <p>Any client can write any text into a checkpoint or a label, so no reader throws. Times are seconds since 1970.
 */
@NullMarked
package dev.coordinator.job.internal;

import org.jspecify.annotations.NullMarked;
