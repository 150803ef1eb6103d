/**
 * {@code coordctl cron}: runs the jobs of a crontab, each on one host at a time.
 *
 * <p>{@link dev.coordinator.host.cron.CrontabParser} reads the file, and {@link dev.coordinator.host.cron.CronDaemon} keeps
 * one supervised job for each of its lines. Package {@code run} starts and stops the programs.
 */
@NullMarked
package dev.coordinator.host.cron;

import org.jspecify.annotations.NullMarked;
