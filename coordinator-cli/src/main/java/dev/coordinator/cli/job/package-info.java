/** Commands that list, run, pause and resume scheduled jobs. */
@NullMarked
package dev.coordinator.cli.job;

import org.jspecify.annotations.NullMarked;
