/**
 * {@code coordctl run}: runs a program, which needs no integration, only while this instance is primary. {@link
 * dev.coordinator.host.run.Supervisor} follows the lease, and releases it only when the work has ended. {@code coordctl cron}
 * uses one for each job.
 */
@NullMarked
package dev.coordinator.host.run;

import org.jspecify.annotations.NullMarked;
