/**
 * The jobs of a crontab. {@link dev.coordinator.host.cron.CrontabParser} reads the file, and
 * {@link dev.coordinator.host.cron.CrontabFollower} supplies its jobs while it changes. Package {@code run} starts and stops them.
 */
@NullMarked
package dev.coordinator.host.cron;

import org.jspecify.annotations.NullMarked;
