/** Access to the system calls of Linux that Java lacks, for the daemons. */
@NullMarked
package dev.coordinator.cli.daemon.linux;

import org.jspecify.annotations.NullMarked;
